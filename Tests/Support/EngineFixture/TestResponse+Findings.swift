internal import JSONText
package import Primitives

extension TestResponse {
  /// What a check of logins returned: name, and result with what was found. Nil if the response is not that of a check,
  /// or if `ok` is wrong.
  package var findings: StringMap<[String]>? {
    guard let list = data?["findings"]?.arrayValue else { return nil }
    var findings: StringMap<[String]> = [:]
    for finding in list {
      findings[finding["name"]?.stringValue ?? ""] = ["result", "found"].map { finding[$0]?.stringValue ?? "" }
    }
    let hasFailed = findings.values.contains { $0.first == "failed" }
    return data?["ok"] == .bool(!hasFailed) ? findings : nil
  }
}
