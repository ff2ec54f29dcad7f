import Primitives
import Testing

@testable import Tracing

@Suite struct TraceContextTests {
  private let trace = "4bf92f3577b34da6a3ce929d0e0e4736"
  private let parent = "00f067aa0ba902b7"

  @Test func readsTheHeader() throws {
    let context = try #require(TraceContext("00-\(trace)-\(parent)-01"))
    #expect(context.trace == trace && context.parent == parent && context.isSampled)
    #expect(TraceContext("00-\(trace)-\(parent)-00")?.isSampled == false)
    // Of later versions, only the known fields count.
    #expect(TraceContext("01-\(trace)-\(parent)-03-more-fields")?.isSampled == true)
  }

  @Test func refusesEverythingElse() {
    let zeros = String(repeating: "0", count: 32)
    for header in [
      "", "-", "---", "00", "00-\(trace)-\(parent)", "00-\(trace)-\(parent)-1", "00-\(trace)-\(parent)-01-more",
      "ff-\(trace)-\(parent)-01", "00-\(zeros)-\(parent)-01", "00-\(trace)-\(zeros.prefix(16))-01",
      "00-\(trace.uppercased())-\(parent)-01", "00-\(trace)x-\(parent)-01", " 00-\(trace)-\(parent)-01",
      "0x-\(trace)-\(parent)-01",
    ] {
      #expect(TraceContext(header) == nil, "\(header)")
    }
  }

  @Test func noHeaderStopsTheProgram() {
    let random = RandomSource.seeded(7)
    let valid = Array("00-\(trace)-\(parent)-01".utf8)
    for _ in 0..<20_000 {
      var header = valid
      let choices = random.bytes(4)
      header[Int(choices[0]) % header.count] = choices[1]
      if choices[2] < 64 { header.removeLast(Int(choices[3]) % header.count) }
      let text = String(decoding: header, as: UTF8.self)
      if let context = TraceContext(text) {
        #expect(context.trace.utf8.count == 32 && context.parent.utf8.count == 16)
      }
    }
  }
}
