package import Primitives

/// What a template or a variable needs from the server. Equal queries share one response.
package struct SecretQuery: Sendable, Hashable {
  package enum Kind: String, Sendable {
    case read, write, list
    /// Issues a certificate, unless there is still a valid one.
    case certificate
  }

  package let kind: Kind
  /// As in the template, without slashes and white space around it. Can end with `?version=2`.
  package let path: String
  /// The fields of a write. Their order does not count.
  package let arguments: StringMap<String>
  /// For certificates: the file that the template writes, which can contain one that is still valid.
  package let destination: String

  /// Nil without a path.
  package init?(_ kind: Kind, _ path: String, arguments: StringMap<String> = [:], destination: String = "") {
    var bytes = path.trimmingWhitespace().utf8[...]
    while bytes.first == UInt8(ascii: "/") { bytes.removeFirst() }
    while bytes.last == UInt8(ascii: "/") { bytes.removeLast() }
    if bytes.isEmpty { return nil }
    self.kind = kind
    self.path = String(decoding: bytes, as: UTF8.self)
    self.arguments = arguments
    self.destination = destination
  }

  /// Compared as bytes.
  private var parts: [ByteKey] {
    let fields = arguments.keys.sorted(by: <).flatMap { [$0, arguments[$0] ?? ""] }
    return ([kind.rawValue, path, destination] + fields).map(ByteKey.init)
  }

  /// Names the query in messages. The arguments can be secret.
  package var name: String {
    switch kind {
    case .read: "vault.read(\(path))"
    case .write: "vault.write(\(path))"
    case .list: "vault.list(\(path))"
    case .certificate: "vault.pki(\(path))"
    }
  }

  package static func == (a: SecretQuery, b: SecretQuery) -> Bool { a.parts == b.parts }
  package func hash(into hasher: inout Hasher) { hasher.combine(parts) }
}
