package import EngineAPI
internal import Primitives

/// A valid name for a namespace: one segment, which means nothing else in a path, a header or a policy.
package struct NamespaceName: Sendable {
  private static let reserved: StringSet = ["root", "sys", "audit", "auth", "cubbyhole", "identity", "api-lock"]
  private static let maximumBytes: Int = 128

  /// Relative to the parent.
  package let path: NamespacePath

  package init(_ text: String) throws(EngineError) {
    guard (1...Self.maximumBytes).contains(text.utf8.count) else {
      throw .invalid("the name of a namespace has 1 to \(Self.maximumBytes) bytes")
    }
    guard !text.unicodeScalars.contains(where: Self.isForbidden) else {
      throw .invalid("the name of a namespace cannot contain spaces, control characters or any of / + * { }")
    }
    guard !Self.reserved.contains(text), let path = NamespacePath(text) else {
      throw .invalid("\"\(text)\" is reserved, and cannot be the name of a namespace")
    }
    self.path = path
  }

  /// Invalid UTF-8 in a header arrives as U+FFFD.
  private static func isForbidden(_ scalar: Unicode.Scalar) -> Bool {
    scalar.properties.isWhitespace || [.control, .format].contains(scalar.properties.generalCategory)
      || "/+*{}\u{FFFD}".unicodeScalars.contains(scalar)
  }
}
