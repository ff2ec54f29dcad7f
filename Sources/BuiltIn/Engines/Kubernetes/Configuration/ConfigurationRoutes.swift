internal import EngineAPI
internal import KubernetesClient
internal import Primitives
internal import SecretMemory

extension KubernetesMount {
  static let configurationRoutes: [Route<KubernetesMount>] = [
    Route(
      "config", summary: "The connection to the cluster's API server",
      help: "A write changes only the fields that it contains. The token is never returned."
    ).storing(one: \.configuration, [.read, .update, .delete]) { mount, _, call in
      // Terraform sends an empty one, also to a server that is not in a pod.
      if call.has(KubernetesMountConfiguration.hostField) || mount.pod.server != nil { return .none }
      throw EngineError.invalid(
        mount.pod.refusal ?? "kubernetes_host was unset and could not be determined from environment variables")
    },
    // Clients of Vault expect no further member in the response of config.
    Route(
      "config/details", summary: "The connection, and whether it has a token of its own",
      otherPaths: { _, _ in ["config"] },
      [.read: { mount, _ in try mount.configuration.get().map { .data($0.details) } ?? .none }]),
    Route(
      "check", summary: "Check whether the server runs in a pod and can use its ServiceAccount",
      [
        .read: { mount, _ in
          if let refusal = mount.pod.refusal { throw EngineError.invalid(refusal) }
          let missing = mount.pod.missingVariables
          if !missing.isEmpty {
            throw EngineError.invalid("Missing environment variables: " + missing.joined(separator: ", "))
          }
          guard let folder = mount.pod.folder, folder.token() != nil, !folder.authorities().isEmpty else {
            throw EngineError.invalid("cannot read the token and ca.crt of the pod's ServiceAccount")
          }
          return Reply(.none, status: 204)
        }
      ]),
  ]
}
