internal import Primitives

/// A value with fields and methods, such as a struct in Go. Templates use both in the same way: `.Name`.
package protocol TemplateObject: Sendable {
  /// The name of the type in Go, for error messages and `%T`.
  var typeName: String { get }
  /// The exported fields in their order. They decide how the object prints and what it is in JSON.
  var fields: [TemplateField] { get }
  /// What the object prints, if its type has a method for that. Nil prints the fields.
  var text: ByteString? { get }
  /// The value itself if the type only names a simple one, such as `time.Duration` an integer.
  var underlying: TemplateValue? { get }
  /// What its methods pay for their arguments.
  var price: FunctionPrice { get }
  /// Calls a method. Nil if there is none with this name.
  func call(_ method: String, _ call: FunctionCall) throws(TemplateError) -> TemplateValue?
}

package struct TemplateField: Sendable {
  package let name: String
  package let value: TemplateValue

  package init(_ name: String, _ value: TemplateValue) {
    self.name = name
    self.value = value
  }
}

extension TemplateObject {
  package var fields: [TemplateField] { [] }
  package var text: ByteString? { nil }
  package var underlying: TemplateValue? { nil }
  package var price: FunctionPrice { .parsing }
  package func call(_ method: String, _ call: FunctionCall) throws(TemplateError) -> TemplateValue? { nil }
}
