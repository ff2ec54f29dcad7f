internal import JSONText
internal import KubernetesClient
internal import ManagedAccounts
internal import Primitives

/// The objects of a new ServiceAccount: the account, its binding, and its role if it has one of its own. All have the
/// same name. The first one owns the others, so Kubernetes deletes them with it.
struct AccountObjects: Sendable {
  let name: String
  let namespace: String
  let role: KubernetesRoleRecord
  /// Binds the role for the whole cluster.
  let isClusterWide: Bool

  private static let groupName = "rbac.authorization.k8s.io"

  /// The type of the object that owns the others.
  var ownerType: ResourceType { role.generatedRules.isEmpty ? bindingType : role.roleType }
  private var bindingType: ResourceType { isClusterWide ? .clusterRoleBinding : .roleBinding }

  /// - Parameter rules: those of the new role, if the account gets one of its own.
  func create(rules: JSONValue?, in cluster: any KubernetesAPI) throws(AccountError) {
    var owner: KubernetesObject?
    if let rules {
      var object = new(role.roleType, owner: nil)
      object["rules"] = rules
      owner = try create(role.roleType, object, in: cluster, isFirst: true)
    }
    var binding = new(bindingType, owner: owner)
    binding["roleRef"] = [
      "apiGroup": .string(Self.groupName), "kind": .string(role.roleType.kind),
      "name": .string(rules == nil ? role.existingRole : name),
    ]
    binding["subjects"] = [["kind": "ServiceAccount", "name": .string(name), "namespace": .string(namespace)]]
    let created = try create(bindingType, binding, in: cluster, isFirst: owner == nil)
    let account = new(.serviceAccount, owner: owner ?? created)
    _ = try create(.serviceAccount, account, in: cluster, isFirst: false)
  }

  private func create(
    _ type: ResourceType, _ object: KubernetesObject, in cluster: any KubernetesAPI, isFirst: Bool
  ) throws(AccountError) -> KubernetesObject {
    do throws(KubernetesError) { return try cluster.create(type, object) } catch {
      throw AccountError(error, isFirstStep: isFirst)
    }
  }

  private func new(_ type: ResourceType, owner: KubernetesObject?) -> KubernetesObject {
    var object = KubernetesObject(type, ObjectName(namespace: type.isNamespaced ? namespace : "", name: name))
    object.labels = (role.labels ?? [:]).merging(
      ["app.kubernetes.io/managed-by": "coffer", "app.kubernetes.io/created-by": "coffer-kubernetes-secrets"],
      uniquingKeysWith: { $1 })
    object.annotations = role.annotations ?? [:]
    if let owner {
      object.metadata["ownerReferences"] = [
        [
          "apiVersion": .string(owner.apiVersion), "kind": .string(owner.kind), "name": .string(owner.name.name),
          "uid": .string(owner.uid),
        ]
      ]
    }
    return object
  }
}

extension AccountError {
  /// - Parameter isFirstStep: the failed request was the first that changes something.
  init(_ error: KubernetesError, isFirstStep: Bool = true) {
    let isUnknown = error.status == 0 ? !error.wasNotSent : Effect(ofFailure: error.status) == .unknown
    let isUnavailable = [0, 401, 403, 429].contains(error.status) || error.status >= 500
    self.init(
      error.description, effect: isUnknown ? .unknown : isFirstStep ? .none : .partial,
      isUnavailable: isUnavailable, isNameTaken: error.status == 409)
  }
}
