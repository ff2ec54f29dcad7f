internal import Primitives

/// Why a template cannot be parsed or rendered.
package struct TemplateError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The text that Go prints, such as `template: name:1:3: executing "name" at <.a.b>: ...`. It can contain values.
  package private(set) var message: String
  /// The same text without values, for logs, events and conditions.
  package private(set) var redacted: String
  /// The cause alone, without the place and without values.
  package let reason: String

  /// - Parameter reason: mark values that can be secret: `"cannot parse \(value: text)"`.
  package init(_ reason: TemplateErrorReason) {
    message = reason.message
    redacted = reason.redacted
    self.reason = reason.redacted
  }

  /// Descriptions go to logs, so they have no values.
  package var description: String { redacted }

  /// Says where the error occurred.
  func within(_ place: String) -> TemplateError {
    var error = self
    error.message = place + message
    error.redacted = place + redacted
    return error
  }
}

/// A text in which interpolated values are known, so that they can be left out.
package struct TemplateErrorReason: ExpressibleByStringInterpolation {
  fileprivate let message: String
  fileprivate let redacted: String

  package init(stringLiteral value: String) {
    message = value
    redacted = value
  }

  package init(stringInterpolation: StringInterpolation) {
    message = stringInterpolation.message
    redacted = stringInterpolation.redacted
  }

  package struct StringInterpolation: StringInterpolationProtocol {
    fileprivate var message = ""
    fileprivate var redacted = ""

    package init(literalCapacity: Int, interpolationCount: Int) {}

    package mutating func appendLiteral(_ literal: String) {
      message += literal
      redacted += literal
    }

    /// Text that is not secret, such as the name of a function.
    package mutating func appendInterpolation(_ text: some CustomStringConvertible) { appendLiteral(text.description) }

    /// A value of the template's data, or a part of one.
    package mutating func appendInterpolation(value: some CustomStringConvertible) {
      message += value.description
      redacted += "[redacted]"
    }
  }
}
