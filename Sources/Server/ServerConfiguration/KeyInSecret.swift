internal import Primitives

/// A key of the static seal that is in a Kubernetes Secret of the server's namespace: `kubernetes://SECRET/KEY`.
package struct KeyInSecret: Sendable, Equatable {
  static let scheme = "kubernetes://"

  package let secret: String
  package let key: String

  /// Nil if the text has another form.
  package init?(_ text: String) {
    guard text.hasPrefix(Self.scheme) else { return nil }
    let parts = text.utf8.dropFirst(Self.scheme.utf8.count)
      .split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
      .map { String(decoding: $0, as: UTF8.self) }
    guard parts.count == 2, parts.allSatisfy(Self.isName) else { return nil }
    secret = parts[0]
    key = parts[1]
  }

  /// Whether the text has only the characters that Kubernetes allows in names and keys.
  static func isName(_ text: String) -> Bool {
    let allowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.".utf8
    return (1...253).contains(text.utf8.count) && text.utf8.allSatisfy(allowed.contains)
  }
}
