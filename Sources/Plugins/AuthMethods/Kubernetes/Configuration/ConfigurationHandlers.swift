internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import SecretMemory

extension KubernetesMethod {
  static let configurationRoutes: [Route<KubernetesMethod>] = [
    Route(
      "config", fields: ConfigurationFields.all, summary: "The connection to the cluster's API server",
      help: "Only kubernetes_host is required. A write replaces the whole configuration.",
      [
        .read: { engine, _ in try engine.configuration().map { .data($0.value.responseFields) } ?? .none },
        .update: { engine, call in
          try engine.storage.put(configurationKey, Configuration(call).encoded)
          return .none
        },
      ])
  ]
}

extension Configuration {
  /// Reads and validates the fields of a request.
  init(_ call: Call) throws(EngineError) {
    self.init()
    host = try Self.host(try call[ConfigurationFields.host] ?? "")
    authorities = try call[ConfigurationFields.authorities] ?? ""
    if !authorities.isEmpty, !Self.hasCertificates(authorities) {
      throw .invalid("The provided CA PEM data contains no valid certificates")
    }
    reviewerToken = try Self.credential(try call[ConfigurationFields.reviewerToken] ?? "")
    publicKeys = (try call[ConfigurationFields.publicKeys] ?? []).filter { !$0.isEmpty }
    _ = try verificationKeys()
    issuer = try call[ConfigurationFields.issuer] ?? ""
    ignoresIssuer = try call[ConfigurationFields.ignoresIssuer] ?? true
    ignoresPod = try call[ConfigurationFields.ignoresPod] ?? false
    readsAnnotations = try call[ConfigurationFields.readsAnnotations] ?? false
    validatesLocally = try call[ConfigurationFields.validatesLocally] ?? false
    if validatesLocally, !publicKeys.isEmpty, issuer.isEmpty {
      throw .invalid("local_validation with pem_keys needs the issuer of the tokens")
    }
  }

  private static func host(_ text: String) throws(EngineError) -> String {
    if text.trimmingWhitespace().isEmpty { throw .invalid("no host provided") }
    guard ClusterAccess.serverURL(text) != nil else {
      throw .invalid("kubernetes_host must be a URL such as https://10.0.0.1:6443")
    }
    return text
  }

  private static func hasCertificates(_ text: String) -> Bool {
    guard let blocks = PEM.all(in: text) else { return false }
    return blocks.contains { $0.label == "CERTIFICATE" && (try? CertificateInfo(der: $0.bytes)) != nil }
  }

  private static func credential(_ text: String) throws(EngineError) -> SecretBytes? {
    let token = text.trimmingWhitespace()
    guard token.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }) else {
      throw .invalid("token_reviewer_jwt contains characters that no token has")
    }
    return token.isEmpty ? nil : SecretBytes(copying: Array(token.utf8))
  }

  /// The response to a read, without the token.
  var responseFields: JSONObject {
    [
      "disable_iss_validation": .bool(ignoresIssuer),
      "disable_local_ca_jwt": .bool(ignoresPod),
      "issuer": .string(issuer),
      "kubernetes_ca_cert": .string(authorities),
      "kubernetes_host": .string(host),
      "local_validation": .bool(validatesLocally),
      "pem_keys": .strings(publicKeys),
      "token_reviewer_jwt_set": .bool(reviewerToken != nil),
      "use_annotations_as_alias_metadata": .bool(readsAnnotations),
    ]
  }
}
