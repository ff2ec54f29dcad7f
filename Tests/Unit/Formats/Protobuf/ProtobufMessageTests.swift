import Primitives
import Testing

@testable import Protobuf

@Suite struct ProtobufMessageTests {
  @Test func readsAllKindsOfFields() throws {
    // 1: 300, 2: "ab", 3: a message with the field 1 "k" and 2 "v", 4: 8 bytes, 5: 4 bytes.
    let bytes: [UInt8] =
      [8, 0xAC, 2, 18, 2, 97, 98, 26, 6, 10, 1, 107, 18, 1, 118, 33, 1, 0, 0, 0, 0, 0, 0, 0, 45, 2, 0, 0, 0]
    let message = try ProtobufMessage(bytes)
    #expect(message.int(1) == 300)
    #expect(message.text(2) == "ab")
    #expect(try message.map(3) == ["k": "v"])
    #expect(message.int(4) == 1)
    #expect(message.int(5) == 2)
    #expect(message.text(9) == "")
  }

  @Test func readsTimes() throws {
    let never = try ProtobufMessage([10, 11, 8, 0x80, 0x92, 0xB8, 0xC3, 0x98, 0xFE, 0xFF, 0xFF, 0xFF, 1])
    #expect(try never.time(1) == nil)
    let time = try ProtobufMessage([10, 4, 8, 5, 16, 7])
    #expect(try time.time(1) == Timestamp(nanoseconds: 5_000_000_007))
  }

  @Test(
    arguments: [[UInt8]]([[8], [8, 0x80], [18, 5, 1], [0, 1], [11], [33, 1], [10, 0xFF, 0xFF, 0xFF, 0xFF, 15]]))
  func refusesDamagedMessages(_ bytes: [UInt8]) {
    #expect(throws: ProtobufError.malformed) { try ProtobufMessage(bytes) }
  }

  @Test(arguments: [Int64.min, -1, 1, .max], [Int64.min, .max])
  func saturatesTimes(seconds: Int64, nanoseconds: Int64) throws {
    let writer = ProtobufWriter {
      $0.message(1) {
        $0.int(1, seconds)
        $0.int(2, nanoseconds)
      }
    }
    let message = try ProtobufMessage(writer.encoded)
    _ = try message.time(1)?.rfc3339
    if (seconds < 0) == (nanoseconds < 0) { #expect(try message.span(1).nanoseconds == nanoseconds) }
  }

  @Test func limitsFields() throws {
    let half = [UInt8](repeating: 8, count: ProtobufMessage.maxFields(inBytes: 0) + 2)
    #expect(throws: ProtobufError.tooManyFields) { try ProtobufMessage(half + half) }
    let nested = try ProtobufMessage(ProtobufWriter { for _ in 0..<2 { $0.bytes(1, half) } }.encoded)
    #expect(throws: ProtobufError.tooManyFields) { try nested.messages(1) }
    // A list of UUIDs has 38 bytes for each.
    #expect(ProtobufMessage.maxFields(inBytes: 38 * 10_000_000) >= 10_000_000)
  }

  @Test func survivesAnyInput() {
    let random = RandomSource.seeded(5)
    for _ in 0..<20_000 {
      guard let message = try? ProtobufMessage(random.bytes(Int(random.below(24)))) else { continue }
      for number in 1...4 {
        _ = message.int(number)
        _ = try? message.time(number)
        _ = try? message.span(number)
        _ = try? message.map(number)
      }
    }
  }
}
