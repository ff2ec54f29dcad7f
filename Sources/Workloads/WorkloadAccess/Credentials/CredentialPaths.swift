internal import Primitives

/// What the path of a request tells about the credential that it returns.
package enum CredentialPaths {
  /// Whether the path names a static role, where each read returns the same credential until the server rotates it.
  package static func isStaticRole(_ path: String) -> Bool {
    path.split(separator: "/").dropFirst().dropLast().contains { $0 == "static-creds" || $0 == "static-cred" }
  }

  /// Whether the path is one at which the engines make a login with a lease.
  package static func issuesLogins(_ path: String) -> Bool {
    path.split(separator: "/").dropFirst().dropLast().last.map { $0 == "creds" || $0 == "sts" } ?? false
  }

  package static func issuesCertificates(_ path: String) -> Bool {
    let action = path.split(separator: "/").dropLast().last
    return action == "issue" || action == "sign"
  }

  /// Returns the PKI path at which anyone can read whether a certificate is revoked, or nil if `path` is not one that
  /// issues certificates.
  package static func certificate(serial: String, issuedAt path: String) -> String? {
    guard !serial.isEmpty, issuesCertificates(path) else { return nil }
    var segments: [Substring] = path.split(separator: "/").dropLast(2)
    if segments.count > 2, segments[segments.count - 2] == "issuer" { segments.removeLast(2) }
    return segments.joined(separator: "/") + "/cert/" + serial
  }
}
