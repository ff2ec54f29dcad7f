internal import JSONText
internal import Primitives
internal import Reconciliation

/// The request of a VaultPKISecret, and the layout of its response in a Secret of the type `kubernetes.io/tls`.
enum PKISecretRequest {
  /// Fields of the resource with their names in the API.
  private static let lists = [
    ("altNames", "alt_names"), ("ipSans", "ip_sans"), ("uriSans", "uri_sans"), ("otherSans", "other_sans"),
    ("userIDs", "user_ids"),
  ]
  private static let texts = [
    ("commonName", "common_name"), ("ttl", "ttl"), ("format", "format"), ("privateKeyFormat", "private_key_format"),
    ("notAfter", "not_after"),
  ]

  static func request(_ spec: JSONObject, _ login: LoginSettings) -> ServerRequest {
    var body: JSONObject = ["remove_roots_from_chain": true]
    for (field, name) in texts where !spec.text(field).isEmpty { body[name] = .string(spec.text(field)) }
    for (field, name) in lists where !spec.texts(field).isEmpty {
      body[name] = .string(spec.texts(field).joined(separator: ","))
    }
    if spec.flag("excludeCNFromSans") { body["exclude_cn_from_sans"] = true }
    let issuer = spec.text("issuerRef")
    let mount = spec.text("mount").trimming("/")
    let path = "\(mount)/\(issuer.isEmpty ? "" : "issuer/\(issuer)/")issue/\(spec.text("role"))"
    return ServerRequest(login, "PUT", path, body: body).inNamespace(spec.text("namespace"))
  }

  /// Adds `tls.crt`, `tls.key` and `ca.crt` as the Vault Secrets Operator does: from the fields that the filters admit,
  /// and with `ca.crt` only if there is no chain.
  /// - Parameters:
  ///   - hasTemplates: templates decide the layout, so only the keys that the Secret's type requires are added.
  ///   - keepsAuthority: whether the Secret has `ca.crt` now, so that workloads can depend on it.
  static func addingTLSKeys(
    to contents: StringMap<[UInt8]>, of response: JSONObject, hasTemplates: Bool, keepsAuthority: Bool
  ) -> StringMap<[UInt8]> {
    if hasTemplates, contents["tls.crt"] != nil || contents["tls.key"] != nil { return contents }
    // If the filters leave out the certificate itself, they are meant for the other keys.
    let isFiltered = contents["certificate"] != nil
    let issuer = !isFiltered || contents["issuing_ca"] != nil ? response.text("issuing_ca") : ""
    let chain = !isFiltered || contents["ca_chain"] != nil ? response.texts("ca_chain") : []
    let certificates = [response.text("certificate")] + (chain.isEmpty ? [issuer] : chain)
    var contents = contents
    contents["tls.crt"] = Array(certificates.filter { !$0.isEmpty }.joined(separator: "\n").utf8)
    contents["tls.key"] = Array(response.text("private_key").utf8)
    if contents["ca.crt"] == nil, keepsAuthority || (chain.isEmpty && !issuer.isEmpty) {
      contents["ca.crt"] = Array(response.text("issuing_ca").utf8)
    }
    return contents
  }
}
