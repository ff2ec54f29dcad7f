internal import EngineAPI
internal import KubernetesClient
internal import ManagedAccounts
internal import Primitives
internal import SecretMemory
internal import StorageAPI

extension KubernetesMount {
  private enum Fields {
    static let host = Field.string(
      "kubernetes_host", "The URL of the API server. Default: that of the cluster in which the server runs."
    ).asFreeText
    static let authorities = Field.string(
      "kubernetes_ca_cert",
      "The authority of the API server's certificate in PEM. Default: the pod's own ca.crt if the server runs in a pod, "
        + "otherwise the system's authorities."
    ).asFreeText
    static let token = Field.string(
      "service_account_jwt",
      "The ServiceAccount token with which the server logs in. Default: the pod's own, which Kubernetes renews.",
      secret: true)
    static let ignoresPod = Field.bool(
      "disable_local_ca_jwt", "Do not use the token and ca.crt of the pod in which the server runs.")
  }

  static let configurationRoutes: [Route<KubernetesMount>] = [
    Route(
      "config",
      fields: [
        Fields.host.description, Fields.authorities.description, Fields.token.description,
        Fields.ignoresPod.description,
      ], summary: "The connection to the cluster's API server",
      help: "A write replaces the whole configuration. The token is never returned.",
      [
        .read: { mount, _ in try mount.configuration().map { .data($0.responseFields) } ?? .none },
        .update: { mount, call in
          try mount.storage.put(Configuration.key, try mount.configuration(call).bytes)
          return .none
        },
        .delete: { mount, _ in
          try mount.storage.delete(Configuration.key)
          return .none
        },
      ]),
    // Clients of Vault expect no further member in the response of config.
    Route(
      "config/details", summary: "The connection, and whether it has a token of its own",
      otherPaths: { _, _ in ["config"] },
      [.read: { mount, _ in try mount.configuration().map { .data($0.details) } ?? .none }]),
    Route(
      "check", summary: "Check whether the server runs in a pod and can use its ServiceAccount",
      [
        .read: { mount, _ in
          let missing = mount.pod.missingVariables
          if !missing.isEmpty {
            throw EngineError.invalid("Missing environment variables: " + missing.joined(separator: ", "))
          }
          guard mount.pod.folder.token() != nil, !mount.pod.folder.authorities().isEmpty else {
            throw EngineError.invalid("cannot read the token and ca.crt of the pod's ServiceAccount")
          }
          return Reply(.none, status: 204)
        }
      ]),
  ]

  /// Nil if none is stored.
  func configuration() throws -> Configuration? {
    try storage.get(Configuration.key).map { try Configuration($0.bytes) }
  }

  private func configuration(_ call: Call) throws(EngineError) -> Configuration {
    var configuration = Configuration()
    let host = (try call[Fields.host] ?? "").trimmingWhitespace()
    if host.isEmpty {
      if pod.server == nil {
        throw .invalid("kubernetes_host was unset and could not be determined from environment variables")
      }
    } else {
      if ClusterAccess.serverURL(host) == nil {
        throw .invalid("kubernetes_host must be a URL such as https://10.0.0.1:6443")
      }
      configuration.host = host
    }
    configuration.authorities = try call[Fields.authorities] ?? ""
    let token = (try call[Fields.token] ?? "").trimmingWhitespace()
    if !token.isEmpty { configuration.token = SecretBytes(copying: token.utf8) }
    configuration.ignoresPod = try call[Fields.ignoresPod] ?? false
    return configuration
  }
}
