internal import GoTemplate
internal import JSONText
internal import Primitives

/// JSON that a template parses. Numbers become fractions, as in Go.
enum JSONDocument {
  static func parse(_ call: FunctionCall, _ index: Int) throws(TemplateError) -> TemplateValue {
    let bytes = call.string(index).bytes
    try call.execution.allocate(bytes: bytes.count.multipliedReportingOverflow(by: 16).partialValue)
    // Each value follows one of these characters.
    let values = bytes.count { $0 == 44 || $0 == 58 || $0 == 91 || $0 == 123 }
    try call.execution.spend(steps: values * 8)
    try call.execution.reserve(bytes: values * 192)
    do throws(JSONError) {
      return TemplateValue(try JSONParser.parse(bytes, limits: .unlimited), numbers: .float)
    } catch { throw TemplateError("\(error.reason)") }
  }
}
