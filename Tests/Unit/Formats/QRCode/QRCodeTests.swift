import Archive
import Primitives
import Testing

@testable import QRCode

struct QRCodeTests {
  @Test func growsWithItsContent() {
    #expect(QRCode(Array("a".utf8))?.side == 21)
    #expect(QRCode([UInt8](repeating: 0, count: 2331))?.side == 177)
    #expect(QRCode([UInt8](repeating: 0, count: 2332)) == nil)
    #expect(QRCode([]) == nil)
  }

  @Test func hasFindersAndTimingPatterns() throws {
    let code = try #require(QRCode(Array("otpauth://totp/a?secret=MZXW6YTB".utf8)))
    let finder = ["1111111", "1000001", "1011101", "1011101", "1011101", "1000001", "1111111"]
    for (row, column) in [(0, 0), (0, code.side - 7), (code.side - 7, 0)] {
      let drawn = (0..<7).map { y in (0..<7).map { x in code[row + y, column + x] ? "1" : "0" }.joined() }
      #expect(drawn == finder)
    }
    for i in 8..<(code.side - 8) {
      #expect(code[6, i] == (i % 2 == 0))
      #expect(code[i, 6] == (i % 2 == 0))
    }
    #expect(!code[-1, 0] && !code[0, code.side])
  }
}

struct PNGTests {
  private func chunks(_ image: [UInt8]) -> [(name: String, content: [UInt8])] {
    func number(_ start: Int) -> Int { image[start..<(start + 4)].reduce(0) { $0 << 8 | Int($1) } }
    var chunks: [(String, [UInt8])] = []
    var at = 8
    while at < image.count {
      let end = at + 8 + number(at)
      #expect(number(end) == Int(Zlib.crc32(Array(image[(at + 4)..<end]))))
      chunks.append((String(decoding: image[(at + 4)..<(at + 8)], as: UTF8.self), Array(image[(at + 8)..<end])))
      at = end + 4
    }
    return chunks
  }

  @Test func showsTheSymbol() throws {
    let code = try #require(QRCode(Array("hello".utf8)))
    let image = try #require(code.png(pixels: 100))
    #expect(image.starts(with: [0x89, 0x50, 0x4E, 0x47, 0x0D, 0x0A, 0x1A, 0x0A]))
    let chunks = chunks(image)
    #expect(chunks.map(\.name) == ["IHDR", "IDAT", "IEND"])
    #expect(chunks[0].content == [0, 0, 0, 100, 0, 0, 0, 100, 1, 0, 0, 0, 0])
    // 21 modules of three pixels, after a margin of 18 pixels.
    var lines: [UInt8] = []
    for y in 0..<100 {
      var line = [UInt8](repeating: 0, count: 14)
      for x in 0..<100 {
        let isDark = x >= 18 && y >= 18 && code[(y - 18) / 3, (x - 18) / 3]
        if !isDark { line[1 + x / 8] |= 0x80 >> UInt8(x % 8) }
      }
      lines += line
    }
    #expect(chunks[1].content == Zlib.compressed(lines))
  }

  @Test func refusesOtherSizes() throws {
    let code = try #require(QRCode(Array("hello".utf8)))
    #expect(code.smallestImage == 29)
    #expect(code.png(pixels: 28) == nil)
    #expect(code.png(pixels: -1) == nil)
    #expect(code.png(pixels: 29) != nil)
    #expect(code.png(pixels: 4097) == nil)
  }
}
