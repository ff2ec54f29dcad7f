import GoTemplate
import Primitives
import TemplateFunctions
import Testing

/// Go's functions return an error for these. An empty result instead would replace a working secret.
@Suite struct BadInputTests {
  private var data: StringMap<TemplateValue> { ["z": .null, "l": .list([.string("a"), .null])] }

  @Test(arguments: [
    #"get .z "a""#, "keys .z", "merge (dict) .z", #"pick .z "a""#,
    #"range .l }}{{ if not . }}{{ values . }}{{ end }}{{ end"#,
    "randBytes -1", #"substr -1 40 "abc""#, #"substr -1 -1 "abc""#, #"urlParse "10.0.0.1:5432/shop""#,
  ])
  func sprigRefuses(action: String) {
    #expect(throws: TemplateError.self) { try render("{{ \(action) }}", data) }
  }

  @Test(arguments: [
    #"join "," .z"#, "explodeMap .z", "containsAll .z .l", "contains .z .l", #"in "abc" .z"#, "toTOML .z", "toTOML .l",
    #"explode """#, "byTag (sprig_dict)",
  ])
  func consulTemplateRefuses(action: String) {
    #expect(throws: TemplateError.self) { try render("{{ \(action) }}", data, .consulTemplate()) }
  }

  @Test(arguments: ["keys nil", "keys .missing", ".z | keys", "keys (.z)", "$z := .z }}{{ keys $z"])
  func otherNilsAreEmptyMaps(action: String) throws {
    #expect(try render("{{ \(action) }}", data) == "[]")
  }
}
