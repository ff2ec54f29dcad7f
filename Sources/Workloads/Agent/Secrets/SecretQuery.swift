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
  /// Identifies the query. It contains the arguments, which can be secret.
  let key: String

  /// Nil without a path.
  package init?(_ kind: Kind, _ path: String, arguments: StringMap<String> = [:], destination: String = "") {
    var bytes = path.trimmingWhitespace().utf8[...]
    while bytes.first == UInt8(ascii: "/") { bytes.removeFirst() }
    while bytes.last == UInt8(ascii: "/") { bytes.removeLast() }
    if bytes.isEmpty { return nil }
    self.kind = kind
    let path = String(decoding: bytes, as: UTF8.self)
    self.path = path
    self.arguments = arguments
    self.destination = destination
    let fields = arguments.keys.sorted(by: <).flatMap { [$0, arguments[$0] ?? ""] }
    key = ([kind.rawValue, path, destination] + fields).map { "\($0.utf8.count):\($0)" }.joined()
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

  package static func == (a: SecretQuery, b: SecretQuery) -> Bool { ByteKey(a.key) == ByteKey(b.key) }
  package func hash(into hasher: inout Hasher) { hasher.combine(ByteKey(key)) }
}
