internal import Primitives

extension JSONValue {
  /// Returns the value that a JSON Pointer (RFC 6901) refers to, or nil if that value does not exist.
  /// - Parameter pointer: the JSON Pointer, which must begin with a slash.
  package func pointed(by pointer: String) -> JSONValue? {
    var value = self
    for part in pointer.dropFirst().split(separator: "/", omittingEmptySubsequences: false) {
      // In a JSON Pointer, `~1` means a slash and `~0` a tilde. They must be replaced in this order.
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
