internal import GoTemplate
internal import JSONText
internal import Primitives

/// JSON that a template parses. Numbers become fractions, as in Go.
enum JSONDocument {
  static func parse(_ call: FunctionCall, _ index: Int) throws(TemplateError) -> TemplateValue {
    let bytes = call.string(index).bytes
    try call.execution.allocate(bytes: bytes.count.multipliedReportingOverflow(by: 16).partialValue)
    do throws(JSONError) {
      return TemplateValue(try JSONParser.parse(bytes, limits: .unlimited), numbers: .float)
    } catch { throw TemplateError("\(error.reason)") }
  }
}
