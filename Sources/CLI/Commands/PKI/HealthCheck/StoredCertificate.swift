internal import JSONText
internal import Primitives

/// What `certs/detailed` says about a certificate.
struct StoredCertificate {
  let serial: String
  /// The common name counts as one of them, because a successor may have it only as an alternative name.
  let names: [String]
  /// The common name of its issuer.
  let issuer: String
  let isAuthority: Bool
  let isRevoked: Bool
  let notBefore: Timestamp
  let notAfter: Timestamp

  init?(_ serial: String, _ details: JSONValue) {
    func text(_ name: String) -> String { details[name]?.stringValue ?? "" }
    guard let notBefore = Timestamp(rfc3339: text("not_before")), let notAfter = Timestamp(rfc3339: text("not_after"))
    else { return nil }
    self.serial = serial
    let all = [text("common_name")] + (details["alt_names"]?.arrayValue ?? []).compactMap(\.stringValue)
    // Case matters only in URIs and mail addresses.
    names = all.filter { !$0.isEmpty }.map { $0.contains(":") || $0.contains("@") ? $0 : $0.lowercased() }
    issuer = text("issuer")
    isAuthority = details["is_ca"] == true
    isRevoked = !text("revocation_time").isEmpty
    self.notBefore = notBefore
    self.notAfter = notAfter
  }
}
