internal import JSONText
internal import Primitives

/// The claims of a token whose signature is valid.
struct Claims: Sendable, Equatable {
  var object: JSONObject

  init(_ object: JSONObject) { self.object = object }

  /// A claim by its name, or by a JSON pointer (RFC 6901) if `name` begins with a slash. Nil if it is missing or null.
  subscript(name: String) -> JSONValue? {
    let value = name.hasPrefix("/") ? pointed(by: name) : object[name]
    return value?.isNull == true ? nil : value
  }

  private func pointed(by pointer: String) -> JSONValue? {
    var value = JSONValue.object(object)
    for part in pointer.dropFirst().split(separator: "/", omittingEmptySubsequences: false) {
      // `~1` means a slash and `~0` a tilde, replaced in this order.
      let name = String(part).replacing("~1", with: "/").replacing("~0", with: "~")
      switch value {
      case .object(let object):
        guard let member = object[name] else { return nil }
        value = member
      case .array(let elements):
        guard let index = Int(name), elements.indices.contains(index) else { return nil }
        value = elements[index]
      default: return nil
      }
    }
    return value
  }
}
