package import KubernetesClient
internal import Primitives

/// The server that was installed together with the operator. Stores trust its CA without naming it: the Secret with
/// that CA is in a namespace which a SecretStore cannot refer to.
package struct OwnServer: Sendable {
  /// The Secret with `ca.crt`.
  let authority: ObjectName
  private let service: [String]

  /// Nil unless the address is that of a Service, with TLS.
  package init?(address: String, authority: ObjectName) {
    guard !authority.name.isEmpty, let service = Self.service(address) else { return nil }
    self.service = service
    self.authority = authority
  }

  func isAt(_ address: String) -> Bool { Self.service(address) == service }

  /// The name and the namespace, which are the same for all spellings, and for the Service of the leader.
  private static func service(_ address: String) -> [String]? {
    guard let rest = address.lowercased().after(prefix: "https://") else { return nil }
    let labels = rest.prefix { $0 != ":" && $0 != "/" }.split(separator: ".").map(String.init)
    guard labels.count == 2 || labels.count > 2 && labels[2] == "svc" else { return nil }
    return [labels[0].hasSuffix("-active") ? String(labels[0].dropLast(7)) : labels[0], labels[1]]
  }
}
