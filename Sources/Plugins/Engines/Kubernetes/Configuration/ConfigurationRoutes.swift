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
      help: "A write changes only the fields that it contains. The token is never returned.",
      [
        .read: { mount, _ in try mount.configuration().map { .data($0.responseFields) } ?? .none },
        .update: { mount, call in try mount.configure(call) },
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

  private func configure(_ call: Call) throws -> Reply {
    // Terraform sends an empty one, also to a server that is not in a pod.
    if !call.has(Fields.host), pod.server == nil {
      throw EngineError.invalid("kubernetes_host was unset and could not be determined from environment variables")
    }
    try storage.transaction { transaction in
      var configuration = try transaction.get(Configuration.key).map { try Configuration($0) } ?? Configuration()
      if let host = try call[Fields.host]?.trimmingWhitespace() {
        if !host.isEmpty, ClusterAccess.serverURL(host) == nil {
          throw EngineError.invalid("kubernetes_host must be a URL such as https://10.0.0.1:6443")
        }
        configuration.host = host
      }
      if let value = try call[Fields.authorities] { configuration.authorities = value }
      if let token = try call[Fields.token]?.trimmingWhitespace() {
        configuration.token = token.isEmpty ? nil : SecretBytes(copying: token.utf8)
      }
      if let value = try call[Fields.ignoresPod] { configuration.ignoresPod = value }
      transaction.put(Configuration.key, configuration.bytes)
    }
    return .none
  }
}
