internal import Primitives

/// A function with the types of its parameters, which are checked before each call, with Go's error messages.
package struct TemplateFunction: Sendable {
  package typealias Body = @Sendable (FunctionCall) throws(TemplateError) -> TemplateValue

  package let parameters: [ParameterType]
  /// The type of any number of arguments after the others (Go's `...string`).
  package let rest: ParameterType?
  package let body: Body
  var price = FunctionPrice.parsing

  package init(_ parameters: [ParameterType], rest: ParameterType? = nil, body: @escaping Body) {
    self.parameters = parameters
    self.rest = rest
    self.body = body
  }
}

package enum ParameterType: Sendable {
  /// Any value, `nil` included (`interface {}`).
  case any
  case string
  case int
  case int64
  case float
  case bool
  /// `[]string`
  case strings
  /// `[]interface {}`
  case list
  /// `map[string]interface {}`
  case map
  /// `[]byte`
  case bytes
  /// An object of the type with this name in Go.
  case object(String)
}
