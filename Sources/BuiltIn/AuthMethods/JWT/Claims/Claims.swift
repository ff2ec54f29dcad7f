internal import JSONText
internal import Primitives

/// The claims of a token whose signature is valid.
struct Claims: Sendable, Equatable {
  var object: JSONObject
  /// The provider has further claims, but did not send them.
  var isPartial: Bool = false

  init(_ object: JSONObject) { self.object = object }

  /// A claim by its name, or by a JSON pointer (RFC 6901) if `name` begins with a slash. Nil if it is missing or null.
  subscript(name: String) -> JSONValue? {
    let value = name.hasPrefix("/") ? JSONValue.object(object).pointed(by: name) : object[name]
    return value?.isNull == true ? nil : value
  }
}
