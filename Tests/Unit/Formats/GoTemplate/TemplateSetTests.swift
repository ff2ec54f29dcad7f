import JSONText
import Primitives
import Testing

@testable import GoTemplate

@Suite struct TemplateSetTests {
  /// The error of a rendering.
  private func message(of templates: TemplateSet, _ data: TemplateValue) -> String {
    do throws(TemplateError) { return "no error: " + (try templates.render("t", data)).text } catch {
      return error.message
    }
  }

  @Test func templatesShareTheirDefinitions() throws {
    var templates = TemplateSet()
    try templates.parse("helpers", #"{{define "login"}}{{.user}}:{{.password}}{{end}}"#)
    try templates.parse("url", #"db://{{template "login" .}}@{{.host}}"#)
    let data = TemplateValue.map(["user": .string("u"), "password": .string("p"), "host": .string("h")])
    #expect(try templates.render("url", data) == "db://u:p@h")
    // An empty template replaces nothing.
    try templates.parse("login", " ")
    #expect(try templates.render("url", data) == "db://u:p@h")
    try templates.parse("login", "other")
    #expect(try templates.render("url", data) == "db://other@h")
  }

  @Test func delimitersCanBeOthers() throws {
    var options = TemplateSet.Options()
    options.leftDelimiter = "<<"
    options.rightDelimiter = ">>"
    var templates = TemplateSet(options: options)
    try templates.parse("t", "<< .a >> {{ .b }} <<- /* comment */ ->> c")
    #expect(try templates.render("t", .map(["a": .int(1)])) == "1 {{ .b }}c")
  }

  @Test func missingKeysFollowTheOption() throws {
    let data = TemplateValue.map(TemplateMap(strings: ["a": "b"]))
    var options = TemplateSet.Options()
    for (missingKey, expected) in [(TemplateSet.MissingKey.default, "<no value>"), (.zero, "")] {
      options.missingKey = missingKey
      var templates = TemplateSet(options: options)
      try templates.parse("t", "{{ .x }}")
      #expect(try templates.render("t", data) == ByteString(expected))
    }
    options.missingKey = .error
    var templates = TemplateSet(options: options)
    try templates.parse("t", "{{ .x }}")
    #expect(
      message(of: templates, data) == #"template: t:1:3: executing "t" at <.x>: map has no entry for key "x""#)
  }

  @Test func numbersOfSecretsKeepTheirText() throws {
    let json = try JSONParser.parse(#"{"n": 12345678901234567890, "f": 1e3}"#)
    var templates = TemplateSet()
    try templates.parse("t", "{{ .n }} {{ .f }}")
    #expect(try templates.render("t", TemplateValue(json, numbers: .text)) == "12345678901234567890 1e3")
    #expect(try templates.render("t", TemplateValue(json, numbers: .float)) == "1.2345678901234567e+19 1000")
  }

  private struct Account: TemplateObject {
    let typeName = "*Account"
    let fields = [TemplateField("Name", .string("ada")), TemplateField("Age", .int(36))]

    func call(_ method: String, _ call: FunctionCall) throws(TemplateError) -> TemplateValue? {
      switch method {
      case "Greet": return .string("\(call.text(0)), ada")
      case "Fail": throw TemplateError("no")
      default: return nil
      }
    }
  }

  @Test func objectsHaveFieldsAndMethods() throws {
    var templates = TemplateSet()
    try templates.parse("t", #"{{ .Name }} {{ .Greet "Hello" }} {{ "Hi" | .Greet }} {{ . }} {{ printf "%+v %T" . . }}"#)
    #expect(
      try templates.render("t", .object(Account()))
        == "ada Hello, ada Hi, ada &{ada 36} &{Name:ada Age:36} *Account")
    for (text, expected) in [
      ("{{ .Nope }}", "executing \"t\" at <.Nope>: can't evaluate field Nope in type *Account"),
      ("{{ .Fail }}", "executing \"t\" at <.Fail>: error calling Fail: no"),
    ] {
      try templates.parse("t", text)
      #expect(message(of: templates, .object(Account())) == "template: t:1:3: " + expected)
    }
  }
}
