internal import Handover
internal import KubernetesClient
internal import Primitives
internal import ResourceDefinitions

/// What the operator's ServiceAccount may do. Tests run the operator with exactly these rights.
struct OperatorRights {
  /// Empty for both.
  let families: [ResourceFamily]
  /// Whether it looks after workloads whose pods have agents.
  var servesInjectedWorkloads = false
  /// Whether it evicts pods that started without their agent.
  var replacesMissingAgents = false

  private var served: [ResourceFamily] { families.isEmpty ? ResourceFamily.allCases : families }
  private var servesVSO: Bool { served.contains(.vso) }
  private var servesESO: Bool { served.contains(.eso) }

  private static let read = ["get", "list", "watch"]

  /// For each namespace that is served, or for the whole cluster.
  var inNamespaces: [AccessRule] {
    var rules = [
      AccessRule(
        reason: """
          Reads, writes and deletes every Secret here. That is the operator's purpose. RBAC cannot limit it to the
          Secrets that the operator made.
          """, group: "", resources: ["secrets"], verbs: Self.read + ["create", "update", "delete"]),
      AccessRule(
        reason: """
          Requests tokens of every ServiceAccount here, to log in to Vault as the applications. Whoever controls the
          operator can act as each of them, in Kubernetes, too.
          """, group: "", resources: ["serviceaccounts/token"], verbs: ["create"]),
      AccessRule(
        reason: "Logs in again when a ServiceAccount changed.", group: "", resources: ["serviceaccounts"],
        verbs: Self.read),
      AccessRule(reason: "Reports what happened.", group: "", resources: ["events"], verbs: ["create", "patch"]),
      AccessRule(
        reason: "Restarts workloads after a change (rolloutRestartTargets). The right covers every change to them.",
        group: "apps", resources: ["daemonsets", "deployments", "statefulsets"], verbs: ["get", "patch"]),
      AccessRule(
        reason: "The same for Argo Rollouts.", group: "argoproj.io", resources: ["rollouts"], verbs: ["get", "patch"]),
      AccessRule(
        reason: "Finds the pods that have an old value, or lack their agent.", group: "", resources: ["pods"],
        verbs: ["list"]),
      AccessRule(
        reason: "Evicts an unready pod of a StatefulSet that has a dead credential, and pods without their agent.",
        group: "", resources: ["pods/eviction"], verbs: ["create"]),
    ]
    if servesVSO {
      rules += watchedResources(.vso, isNamespaced: true)
    }
    if servesInjectedWorkloads {
      rules += [
        AccessRule(
          reason: "Restarts workloads whose agents got a changed secret. The right covers every change to them.",
          group: "apps", resources: ["daemonsets", "deployments", "statefulsets"], verbs: Self.read + ["patch"]),
        AccessRule(reason: "Checks the logins of agents.", group: "batch", resources: ["jobs"], verbs: Self.read),
      ]
    }
    if replacesMissingAgents {
      rules += [
        AccessRule(
          reason: "Tries in a dry run whether a new pod would get an agent. RBAC cannot limit this right to dry runs.",
          group: "", resources: ["pods"], verbs: ["create"])
      ]
    }
    if servesESO {
      rules.append(
        AccessRule(
          reason: "Reads templates and certificates of authorities.", group: "", resources: ["configmaps"],
          verbs: ["get"]))
      rules += watchedResources(.eso, isNamespaced: true)
      rules.append(
        AccessRule(
          reason: "Reads the generators of ExternalSecrets.", group: "generators.external-secrets.io",
          resources: plurals(.generator, of: .eso, isNamespaced: true), verbs: Self.read))
    }
    return rules
  }

  /// Only for the whole cluster.
  var inCluster: [AccessRule] {
    var rules: [AccessRule] = []
    if servesESO {
      rules += watchedResources(.eso, isNamespaced: false)
      rules += [
        AccessRule(
          reason: "Makes these for ClusterExternalSecrets and ClusterPushSecrets.", group: "external-secrets.io",
          resources: plurals(.fannedOut, of: .eso, isNamespaced: true), verbs: ["create", "delete"]),
        AccessRule(
          reason: "Reads the generators for all namespaces.", group: "generators.external-secrets.io",
          resources: plurals(.generator, of: .eso, isNamespaced: false), verbs: ["get"]),
        AccessRule(
          reason: "Finds the namespaces that a selector means.", group: "", resources: ["namespaces"], verbs: Self.read),
        AccessRule(
          reason: """
            Removes the finalizers that the External Secrets Operator has left on namespaces. The right covers every
            change to them.
            """, group: "", resources: ["namespaces"], verbs: ["patch"]),
      ]
    }
    rules.append(
      AccessRule(
        reason: "Notices when the original operators stop and start.", group: "", resources: ["pods"],
        verbs: ["list", "watch"]))
    rules.append(
      AccessRule(
        reason: "The same by their leases.", group: "coordination.k8s.io", resources: ["leases"],
        verbs: ["list", "watch"], names: ResourceFamily.allCases.map(\.leaseName)))
    return rules
  }

  /// Definitions of resources belong to the whole cluster, whatever is served.
  var definitions: [AccessRule] {
    let type = "customresourcedefinitions"
    return [
      AccessRule(
        reason: "Creates the definitions of the resources that it serves. RBAC cannot limit this to some names.",
        group: "apiextensions.k8s.io", resources: [type], verbs: ["create"]),
      AccessRule(
        reason: "Upgrades the definitions that it has created.", group: "apiextensions.k8s.io", resources: [type],
        verbs: ["get", "update"], names: served.flatMap(\.definitions).map(\.name)),
    ]
  }

  /// In the operator's own namespace.
  static let leaderElection = [
    AccessRule(
      reason: "Decides which replica works.", group: "coordination.k8s.io", resources: ["leases"],
      verbs: ["get", "create", "update"])
  ]

  private func plurals(_ traits: ResourceKind.Traits, of family: ResourceFamily, isNamespaced: Bool) -> [String] {
    ResourceKind.types(traits, of: family).filter { $0.isNamespaced == isNamespaced }.map(\.plural).sorted()
  }

  private func watchedResources(_ family: ResourceFamily, isNamespaced: Bool) -> [AccessRule] {
    let group = family.group
    let plurals = plurals(.watched, of: family, isNamespaced: isNamespaced)
    return [
      AccessRule(
        reason: "Serves these resources.", group: group, resources: plurals, verbs: Self.read + ["update", "patch"]),
      AccessRule(
        reason: "Writes their status.", group: group, resources: plurals.map { $0 + "/status" },
        verbs: ["get", "update", "patch"]),
      AccessRule(
        reason: "OpenShift requires this for the owner of a Secret.", group: group,
        resources: plurals.map { $0 + "/finalizers" }, verbs: ["update"]),
    ]
  }
}
