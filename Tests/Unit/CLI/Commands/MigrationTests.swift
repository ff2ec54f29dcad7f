import JSONText
import Primitives
import Testing

@testable import MigrationCommands

@Suite struct EnvironmentFileTests {
  @Test func readsQuotesCommentsAndLines() throws {
    let text = """
      # Comment
      A=plain text # comment
      export B='single $A \\n' # comment
      C="two
      lines\\t\\"\\$\\q"

      D=
      E = a#b
      A=again
      """
    #expect(
      try EnvironmentFile.parse(text) == [
        "A": "again", "B": "single $A \\n", "C": "two\nlines\t\"$\\q", "D": "", "E": "a#b",
      ])
    #expect(try EnvironmentFile.parse("A=1\r\nB=2\r\n") == ["A": "1", "B": "2"])
  }

  @Test(arguments: [("A=1\nB", 2), ("=1", 1), ("A='x", 1), ("A='x' y", 1), ("a b=1", 1)])
  func namesTheLineOfAnError(_ text: String, _ line: Int) {
    #expect { try EnvironmentFile.parse(text) } throws: { ($0 as? EnvironmentFile.Malformed)?.line == line }
  }

  @Test func survivesAnyInput() {
    let random = RandomSource.seeded(11)
    let alphabet = Array("A=\"'\\#\n\r \tx\u{E9}".utf8)
    for _ in 0..<20_000 {
      let bytes = random.bytes(Int(random.below(20))).map { alphabet[Int($0) % alphabet.count] }
      _ = try? EnvironmentFile.parse(String(decoding: bytes, as: UTF8.self))
    }
  }
}
