import Primitives
import Testing

@testable import JSONText

@Suite struct UnescapedRunTests {
  private static let stringEnds: Set<UInt8> = Set(0..<0x20).union("\"\\".utf8)
  private static let escaped: Set<UInt8> = stringEnds.union("<>&".utf8).union([0xE2])

  /// Tests each byte at each position in texts of up to three words, also after similar bytes.
  @Test func runEndsAtTheFirstSpecialByte() {
    for length in 0..<24 {
      for place in 0..<max(1, length) {
        for byte in UInt8.min...UInt8.max {
          var text = [UInt8](repeating: UInt8(ascii: "!"), count: length)
          if place < length { text[place] = byte }
          check(text)
        }
      }
    }
  }

  @Test(arguments: [1, 2, 3] as [UInt64]) func matchesByteByByteSearch(seed: UInt64) {
    let random = RandomSource.seeded(seed)
    for _ in 0..<2000 {
      let bytes = random.bytes(41)
      // Use few bytes that end a run, and many similar ones.
      check(bytes.map { $0 < 0x40 && $0 & 3 != 0 ? $0 | 0x40 : $0 })
      check(bytes)
    }
  }

  @Test func startsAnywhereAndStopsAtTheEnd() {
    let text = Array("a\"plain text that is longer than a word\"".utf8)
    text.withUnsafeBufferPointer { text in
      #expect(UnescapedRun.inString(text, from: 0) == 1)
      #expect(UnescapedRun.inString(text, from: 1) == 0)
      #expect(UnescapedRun.inString(text, from: 2) == text.count - 3)
      #expect(UnescapedRun.inString(text, from: text.count) == 0)
      #expect(UnescapedRun.inString(text, from: text.count + 1) == 0)
      #expect(UnescapedRun.inString(UnsafeBufferPointer(start: nil, count: 0), from: 0) == 0)
    }
  }

  private func check(_ text: [UInt8]) {
    text.withUnsafeBufferPointer { bytes in
      for start in [0, 1, 7] where start <= text.count {
        let rest = text[start...]
        #expect(UnescapedRun.inString(bytes, from: start) == rest.prefix { !Self.stringEnds.contains($0) }.count)
        #expect(UnescapedRun.unescaped(bytes, from: start) == rest.prefix { !Self.escaped.contains($0) }.count)
      }
    }
  }
}
