import HCL
import Primitives
import Testing

@Suite struct HCLTextTests {
  @Test func theParserReadsBackWhatIsQuoted() throws {
    let pieces = ["a", "\"", "\\", "$", "{", "}", "\n", "\r", "\t", "\0", "\u{7F}", "\u{85}", "\u{301}"]
    let pairs = pieces.flatMap { first in pieces.map { first + $0 } }
    for text in pairs.flatMap({ pair in pieces.map { pair + $0 } }) {
      let read = try #require(try HCLParser.parse("a = " + HCLText.quoted(text)).string("a"))
      #expect(Array(read.utf8) == Array(text.utf8))
    }
  }

  @Test func noControlCharacterReachesTheTerminal() {
    #expect(HCLText.quoted("\u{1B}[2J\t\u{9B}") == #""\u001b[2J\t\u009b""#)
  }
}
