internal import JSONText
internal import Primitives
internal import Reconciliation

/// The request of a VaultPKISecret, and the layout of its response in a Secret of the type `kubernetes.io/tls`.
enum CertificateRequest {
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

  static func tlsFields(_ response: JSONObject) -> StringMap<[UInt8]> {
    var chain = response.texts("ca_chain")
    if chain.isEmpty { chain = [response.text("issuing_ca")].filter { !$0.isEmpty } }
    var fields: StringMap<[UInt8]> = [
      "tls.crt": Array(([response.text("certificate")] + chain).joined(separator: "\n").utf8),
      "tls.key": Array(response.text("private_key").utf8),
    ]
    let issuer = response.text("issuing_ca")
    if !issuer.isEmpty { fields["ca.crt"] = Array(issuer.utf8) }
    return fields
  }
}
