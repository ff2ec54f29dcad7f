import Primitives
import Testing

@testable import MigrationCommands

@Suite struct CSVReaderTests {
  @Test func readsQuotedValues() throws {
    let rows = try CSVReader.rows("a,b\r\n\"x, \"\"y\"\"\",\"two\nlines\"\n\n,last,\n")
    #expect(rows.map(\.values) == [["a", "b"], ["x, \"y\"", "two\nlines"], ["", "last", ""]])
    #expect(rows.map(\.line) == [1, 2, 5])
    #expect(try CSVReader.rows("") == [])
  }

  @Test(arguments: [("a\n\"x", 2), ("\"x\"y", 1), ("\"a\nb\"c", 2)])
  func namesTheLineOfAnError(text: String, line: Int) {
    #expect { try CSVReader.rows(text) } throws: { "\($0)".hasPrefix("line \(line): ") }
  }
}
