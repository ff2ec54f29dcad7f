internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import SecretMemory

extension KubernetesLoginConfiguration {
  static let schema: RecordSchema<KubernetesLoginConfiguration> = RecordSchema("the Kubernetes configuration") {
    config in
    config.field(\.host, "kubernetes_host", "The URL of the API server, for example https://kubernetes.default.svc.")
      .required("no host provided").checked("no host provided") { !$0.trimmingWhitespace().isEmpty }
      .checked("kubernetes_host must be a URL such as https://10.0.0.1:6443") { ClusterAccess.serverURL($0) != nil }
      .freeText().stored(as: "host").essential()
    config.field(
      \.authorities, "kubernetes_ca_cert",
      "The authority of the API server's certificate in PEM. Default: the pod's own ca.crt if Coffer runs in a pod, "
        + "otherwise the system's authorities."
    ).checked("The provided CA PEM data contains no valid certificates") { $0.isEmpty || hasCertificates($0) }
      .freeText().stored(as: "ca_cert").essential()
    config.field(
      \.reviewerToken, "token_reviewer_jwt",
      """
      The ServiceAccount token with which Coffer asks the API server. Default: the pod's own token if Coffer \
      runs in a pod, otherwise the token that logs in. The pod's token and ca.crt are read again at each login.
      """
    ).parsed(credential)
    config.show("token_reviewer_jwt_set") { .bool($0.reviewerToken != nil) }
    let keys: Field<[String]> = .strings(
      "pem_keys",
      "Public keys or certificates in PEM. A token must be signed with one of them. The API server reviews it even "
        + "then.")
    config.field(\.publicKeys, keys).freeText().withoutEmptyItems().essential()
    config.field(
      \.issuer, "issuer",
      "The issuer of the tokens. It counts if disable_iss_validation is false, and for local validation."
    ).freeText().essential()
    config.field(
      \.ignoresIssuer, "disable_iss_validation", "Leave the check of the issuer to the API server. Default: true."
    ).essential()
    config.field(
      \.ignoresPod, "disable_local_ca_jwt", "Do not use the token and ca.crt of the pod in which Coffer runs."
    )
    .essential()
    config.field(
      \.readsAnnotations, "use_annotations_as_alias_metadata",
      """
      Copy annotations of the ServiceAccount that begin with vault.hashicorp.com/alias-metadata- to the metadata \
      of the entity's alias. Coffer's own ServiceAccount needs get on ServiceAccounts.
      """
    ).stored(as: "use_annotations").essential()
    config.field(
      \.validatesLocally, "local_validation",
      """
      Check tokens with the cluster's public keys instead of asking the API server at each login. Tokens of \
      deleted pods and ServiceAccounts are then accepted until they expire. Roles need an audience, and tokens \
      without an expiration time are refused. Tokens must have the API server's issuer, or the one in issuer. \
      Keys are fetched hourly, and when a token has an unknown key.
      """
    ).essential()
    config.rule { config, _ in
      _ = try config.verificationKeys()
      if config.validatesLocally, !config.publicKeys.isEmpty, config.issuer.isEmpty {
        throw EngineError.invalid("local_validation with pem_keys needs the issuer of the tokens")
      }
    }
  }

  private static func hasCertificates(_ text: String) -> Bool {
    guard let blocks = PEM.all(in: text) else { return false }
    return blocks.contains { $0.label == "CERTIFICATE" && (try? CertificateInfo(der: $0.bytes)) != nil }
  }

  private static func credential(_ text: String) throws(EngineError) -> SecretBytes? {
    let token = text.trimmingWhitespace()
    guard token.utf8.allSatisfy({ $0.isASCIIGraphic }) else {
      throw .invalid("token_reviewer_jwt contains characters that no token has")
    }
    return token.isEmpty ? nil : SecretBytes(copying: Array(token.utf8))
  }
}
