internal import Primitives

extension JSONValue {
  /// - Parameter pointer: as in RFC 6901. It begins with a slash.
  package func pointed(by pointer: String) -> JSONValue? {
    var value = self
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
