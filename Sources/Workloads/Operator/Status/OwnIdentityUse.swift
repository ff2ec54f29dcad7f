internal import JSONText
package import KubernetesClient
internal import Primitives
internal import Reconciliation

/// A role with which stores log in as the operator itself. The server cannot tell for which namespace they do.
package struct OwnIdentityUse: Sendable {
  /// As `auth/kubernetes/role/NAME`.
  package let role: String
  package let namespaces: [String]
  /// Whether the operator or a ClusterSecretStore keeps some namespaces from the role.
  package let isLimited: Bool

  /// A resource that fails does not count: a role that nobody has bound to the operator gives it nothing.
  package static func all(_ api: any KubernetesAPI) throws(KubernetesError) -> [OwnIdentityUse] {
    let status = try ClusterWorkloads(resourcesOf: api)
    guard status.forbidden.isEmpty else {
      throw KubernetesError(status: 403, "you may not list \(status.forbidden.joined(separator: ", "))")
    }
    var users: StringMap<StringSet> = [:]
    var reserved: StringSet = []
    for entry in status.entries {
      for role in entry.ownIdentityRoles.map({ $0.mount + "role/" + $0.name }) {
        if entry.reservesRoles { reserved.insert(role) }
        if entry.state != .notReady, !entry.name.namespace.isEmpty {
          users[role, default: []].insert(entry.name.namespace)
        }
      }
    }
    if users.isEmpty { return [] }
    let isLimited = try operatorLimitsNamespaces(api)
    return users.keys.sorted().map { role in
      OwnIdentityUse(
        role: role, namespaces: users[role]?.sorted() ?? [], isLimited: isLimited || reserved.contains(role))
    }
  }

  private static func operatorLimitsNamespaces(_ api: any KubernetesAPI) throws(KubernetesError) -> Bool {
    let operators = try api.list(.deployment, namespace: nil, selector: "app.kubernetes.io/name=coffer-operator")
      .objects
    return !operators.isEmpty
      && operators.allSatisfy { deployment in
        let container = deployment.spec["template"]?["spec"]?["containers"]?.arrayValue?.first
        return (container?["args"]?.arrayValue ?? []).compactMap(\.stringValue).contains {
          $0.hasPrefix("-own-identity-namespaces=") && !$0.contains("*")
        }
      }
  }
}
