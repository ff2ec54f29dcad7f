package import GoTemplate
internal import JSONText
internal import Primitives

/// Templates with the results of Go's own engine, from the folder `recorded`.
package enum RecordedTemplates {
  /// Renders all templates of a file.
  /// - Parameter known: parts of templates that may have other results.
  /// - Parameter ignoringErrors: compare only whether there is an error, not its text.
  /// - Returns: a text for each template with another result.
  package static func differences(
    in file: String, functions: FunctionTable = FunctionTable(), except known: [String] = [],
    ignoringErrors: Bool = false
  ) -> [String] {
    let data = Recording.lines("data").first ?? .null
    var differences: [String] = []
    for recorded in Recording.lines(file) {
      let template = recorded["template"]?.stringValue ?? ""
      if known.contains(where: { template.contains($0) }) { continue }
      var result = render(template, TemplateValue(data, numbers: .text), functions)
      var expected = recorded["error"]?.stringValue.map { "error: \($0)" } ?? output(recorded)
      if ignoringErrors, result.hasPrefix("error: "), expected.hasPrefix("error: ") {
        result = ""
        expected = ""
      }
      if result != expected { differences.append("\(template)\n  Go:   \(expected)\n  here: \(result)") }
    }
    return differences
  }

  private static func render(_ text: String, _ data: TemplateValue, _ functions: FunctionTable) -> String {
    do throws(TemplateError) {
      var templates = TemplateSet(functions: functions)
      try templates.parse("t", text)
      let output = try templates.render("t", data)
      return output.validText ?? Base64.encode(output.bytes)
    } catch { return "error: " + error.message }
  }

  private static func output(_ recorded: JSONValue) -> String {
    recorded["bytes"]?.stringValue ?? recorded["output"]?.stringValue ?? ""
  }
}
