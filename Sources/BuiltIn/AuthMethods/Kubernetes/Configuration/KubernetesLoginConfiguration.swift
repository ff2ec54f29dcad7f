internal import EngineAPI
internal import JOSE
internal import Primitives
internal import SecretMemory

/// The stored connection to the API server, and how tokens are validated.
struct KubernetesLoginConfiguration: Record {
  /// The URL of the API server, as it was written.
  var host = ""
  /// PEM. Empty for the pod's own file or the system's authorities.
  var authorities = ""
  /// The token for requests to the API server; nil for the pod's own token or the one that logs in.
  var reviewerToken: SecretBytes?
  /// PEM. If there are any, a token must also be signed with one of them.
  var publicKeys: [String] = []
  var issuer = ""
  var ignoresIssuer = true
  /// Does not use the token and the authority of the pod in which the server runs.
  var ignoresPod = false
  var readsAnnotations = false
  /// Checks signatures with the cluster's public keys instead of asking the API server about each token.
  var validatesLocally = false

  /// The keys of `pem_keys`.
  func verificationKeys() throws(EngineError) -> [VerificationKey] {
    var keys: [VerificationKey] = []
    for text in publicKeys {
      guard let more = VerificationKey.keys(pem: text), more.allSatisfy(Self.canSignAccountTokens) else {
        throw .invalid("data does not contain any valid RSA or ECDSA public keys")
      }
      keys += more
    }
    return keys
  }

  private static func canSignAccountTokens(_ key: VerificationKey) -> Bool {
    switch key.key.kind {
    case .rsa, .ecdsa: true
    default: false
    }
  }
}

extension KubernetesMethod {
  static let configurationRoutes: [Route<KubernetesMethod>] = [
    Route(
      "config", summary: "The connection to the cluster's API server",
      help: "Only kubernetes_host is required. A write replaces the whole configuration."
    ).storing(
      one: { StoredRecord<KubernetesLoginConfiguration>($0.storage, configurationKey) }, [.read, .update],
      writes: .whole)
  ]
}
