internal import EngineAPI
internal import Primitives

extension KubernetesRoleRecord {
  static let schema: RecordSchema<KubernetesRoleRecord> = RecordSchema("a Kubernetes role", durations: .seconds) {
    role in
    role.field(
      \.namespaces, "allowed_kubernetes_namespaces", "The namespaces in which the role issues tokens. * for all."
    )
    .parsed { names in sorted(names.map { $0.lowercased() }) }
    role.field(
      \.namespaceSelector, "allowed_kubernetes_namespace_selector",
      "A label selector for more namespaces, in JSON or YAML."
    ).freeText()
    role.field(\.existingAccount, "service_account_name", "An existing ServiceAccount.")
    role.field(\.existingRole, "kubernetes_role_name", "An existing Role or ClusterRole for new ServiceAccounts.")
    role.field(
      \.generatedRules, "generated_role_rules",
      "The rules of a new Role or ClusterRole for each new ServiceAccount, in JSON or YAML."
    ).freeText()
    role.field(\.kind, "kubernetes_role_type", "Role (default) or ClusterRole.").parsed { text in
      switch text.lowercased() {
      case "", "role": return .role
      case "clusterrole": return .clusterRole
      default: throw EngineError.invalid("kubernetes_role_type must be either 'Role' or 'ClusterRole'")
      }
    }
    role.field(
      \.defaultTTL, "token_default_ttl",
      "How long a token lasts if the request does not say it. 0 for the mount's default.")
    role.field(\.maxTTL, "token_max_ttl", "The maximum for requests. 0 for the mount's.")
    role.field(\.audiences, "token_default_audiences", "The audiences of tokens. Default: the API server's own.")
      .parsed(sorted)
    role.field(\.nameTemplate, "name_template", "The names of new objects, with {{.DisplayName}} and {{.RoleName}}.")
      .freeText()
    role.field(\.labels, "extra_labels", "Labels for new objects.")
    role.field(\.annotations, "extra_annotations", "Annotations for new objects.")
    role.rule { role, _ in try role.check() }
  }

  private func check() throws(EngineError) {
    if (namespaces ?? []).isEmpty && namespaceSelector.isEmpty {
      throw .invalid(
        "one (at least) of allowed_kubernetes_namespaces or allowed_kubernetes_namespace_selector must be set")
    }
    guard [existingAccount, existingRole, generatedRules].filter({ !$0.isEmpty }).count == 1 else {
      throw .invalid(
        "one (and only one) of service_account_name, kubernetes_role_name or generated_role_rules must be set")
    }
    if !generatedRules.isEmpty { _ = try rules() }
    if maxTTL > .zero, defaultTTL > maxTTL {
      throw .invalid(
        "token_default_ttl \(defaultTTL.goDescription) cannot be greater than token_max_ttl \(maxTTL.goDescription)")
    }
    if !namespaceSelector.isEmpty { _ = try selector() }
    _ = try ObjectNames(template: nameTemplate)
  }

  private static func sorted(_ values: [String]) -> [String] {
    StringSet(values.filter { !$0.isEmpty }).sorted { $0 < $1 }
  }
}
