import Primitives
import Testing

@testable import MigrationCommands

@Suite struct ItemPathsTests {
  @Test(arguments: [
    ("GitHub", "GitHub"), ("My Bank (joint)", "My-Bank-joint"), ("a/b", "a-b"), ("..", "unnamed"), ("a..b", "a.b"),
    ("../../etc", "etc"), (".env", "env"), ("", "unnamed"), ("\u{0}\n\r\n", "unnamed"),
    ("mona@example.com", "mona@example.com"),
    ("Büro 2", "Büro-2"), ("e\u{301}", "e\u{301}"), ("日本", "日本"), ("🔑", "unnamed"), ("❤\u{FE0F}", "unnamed"),
    ("a*+%2f", "a-2f"), ("a\u{202E}b", "a-b"),
    (" x ", "x"), (String(repeating: "é", count: 200), String(repeating: "é", count: 50)),
  ])
  func namesBecomeValidParts(name: String, part: String) { #expect(ItemPaths.segment(name) == part) }

  @Test func equalPathsGetNumbers() {
    let names = ["a b", "a-b", "a-b-2", "a?b", "a b"]
    let found = ItemPaths.paths(of: names.map { PasswordExport.Item(folders: ["F"], name: $0, fields: [:]) })
    #expect(found == ["F/a-b", "F/a-b-3", "F/a-b-2", "F/a-b-4", "F/a-b-5"])
  }
}
