import Primitives
import SampleFixture
import Testing

@testable import GoTemplate

@Suite struct TemplateLimitsTests {
  private static let small: TemplateLimits = {
    var limits = TemplateLimits()
    limits.steps = 100_000
    limits.memoryBytes = 1 << 22
    return limits
  }()

  private func render(
    _ text: String, _ data: TemplateValue = .null, limits: TemplateLimits = .default
  ) throws -> ByteString {
    var functions = FunctionTable()
    functions.define("list", rest: .any) { call throws(TemplateError) in .list(call.arguments) }
    functions.define("dict") { call throws(TemplateError) in .map([:]) }
    functions.define("set", [.map, .string, .any]) { call throws(TemplateError) in
      try call.map(0).set(.string(call.string(1)), call[2], call.execution)
      return .string("")
    }
    var templates = TemplateSet(functions: functions)
    try templates.parse("t", text)
    return try templates.render("t", data, limits: limits)
  }

  @Test(arguments: [
    // Templates that call themselves.
    #"{{define "x"}}{{template "x" .}}{{end}}{{template "x"}}"#,
    #"{{define "x"}}{{template "x" (print . "aaaaaaaaaaaaaaaaaaaaaaaaaaaa")}}{{end}}{{template "x" "a"}}"#,
    // Each round doubles the text.
    #"{{$x := "aaaaaaaaaaaaaaaa"}}{{range 60}}{{$x = print $x $x}}{{end}}"#,
    #"{{printf "%1000000d%1000000d" 1 1 | len}}{{range 1000}}{{printf "%1000000d" 1}}{{end}}"#,
    "{{range 1000000000000}}{{end}}",
    "{{range 1000000000}}a{{end}}",
    // The same list many times: it would print for ever.
    "{{$x := list 1}}{{range 90}}{{$x = list $x $x}}{{end}}{{$x}}",
    "{{$x := list 1}}{{range 100000}}{{$x = list $x}}{{end}}",
    // Maps that contain themselves, and long chains of maps.
    #"{{$x := dict}}{{set $x "a" $x}}"#,
    #"{{$x := dict}}{{$y := list $x}}{{set $x "a" $y}}"#,
    #"{{$x := dict}}{{range 100000}}{{$y := dict}}{{set $x "a" $y}}{{$x = $y}}{{end}}"#,
  ])
  func endlessTemplatesStop(_ text: String) {
    #expect(throws: TemplateError.self) { try render(text, limits: Self.small) }
  }

  @Test func templatesOfOneObjectShareTheirLimits() throws {
    var templates = TemplateSet()
    try templates.parse("t", #"{{range 6}}{{printf "%1000000d" 1}}{{end}}"#)
    var budget = TemplateBudget()
    for _ in 0..<2 { _ = try templates.render("t", .null, within: &budget) }
    #expect(throws: TemplateError.self) { try templates.render("t", .null, within: &budget) }
  }

  @Test func syntaxIsLimited() {
    for (open, close) in [("(", ")"), ("}}{{if 1}}{{if (1)", "}}{{end}}{{end")] {
      let text = "{{" + String(repeating: open, count: 2000) + "1" + String(repeating: close, count: 2000) + "}}"
      #expect(throws: TemplateError.self) { try render(text) }
    }
    let chain = "{{if 0}}" + String(repeating: "{{else if 0}}", count: 5000) + "{{end}}"
    #expect(throws: TemplateError.self) { try render(chain) }
  }

  @Test func usualSizesAreFine() throws {
    #expect(try render("{{range 10000}}a{{end}}").bytes.count == 10_000)
    let tree = #"{{define "x"}}{{range .}}({{template "x" .}}){{end}}{{end}}{{template "x" .}}"#
    var data = TemplateValue.list([])
    for _ in 0..<20 { data = .list([data]) }
    #expect(try render(tree, data).bytes.count == 40)
  }

  /// Errors for logs have no values.
  @Test func valuesCanBeLeftOut() {
    do {
      _ = try render("{{range .}}{{end}}", .string("hunter2"))
      Issue.record("a text has no elements")
    } catch {
      let error = error as? TemplateError
      #expect(error?.message == #"template: t:1:8: executing "t" at <.>: range can't iterate over hunter2"#)
      #expect(error?.redacted == #"template: t:1:8: executing "t" at <.>: range can't iterate over [redacted]"#)
      #expect(error.map { "\($0)" } == error?.redacted)
    }
  }

  /// Random combinations of the language's parts must render or throw, and end.
  @Test func randomTemplatesNeverCrash() {
    let parts = [
      "{{", "}}", "{{-", "-}}", " ", "(", ")", "|", ".", ".a", ".b.c", "$", "$x", ":=", "=", ",", "\"", "`", "\\", "if",
      "else", "end", "range", "with", "define", "template", "block", "break", "continue", "nil", "true", "\"a\"", "3",
      "-1", "1.5", "0x", "'c'", "99999999999999999999", "é", "\u{0}", "/*", "*/", "printf", "\"%*[2]d%!\"", "%",
      "index",
      "slice", "len", "eq", "lt", "and", "or", "not", "call", "html", "js", "urlquery", "println", "{", "}", "\n",
    ]
    let random = RandomSource.seeded(11)
    var limits = TemplateLimits()
    limits.steps = 2000
    limits.outputBytes = 10_000
    let data = TemplateValue.map(["a": .list([.int(1), .string("x"), .null]), "b": .map(["c": .float(2.5)])])
    for _ in sampled(0..<5000) {
      var text = ["", "{{range .a}}", "{{if .a}}", "{{"][Int(random.below(4))]
      for _ in 0..<random.below(12) { text += parts[Int(random.below(UInt64(parts.count)))] }
      text += ["", "}}", "{{end}}"][Int(random.below(3))]
      var templates = TemplateSet()
      guard (try? templates.parse("t", text)) != nil else { continue }
      let output = try? templates.render("t", data, limits: limits)
      #expect((output?.bytes.count ?? 0) <= 10_000)
    }
  }
}
