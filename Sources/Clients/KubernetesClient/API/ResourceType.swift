internal import Primitives

/// A kind of object that the API server stores, with its place in the API.
package struct ResourceType: Sendable, Hashable {
  /// Empty for the core group.
  package let group: String
  package let version: String
  package let kind: String
  /// The name in URLs, such as `vaultstaticsecrets`.
  package let plural: String
  package let isNamespaced: Bool
  /// A version with the same fields, which the client uses if the cluster does not serve `version`.
  let olderVersion: String?

  package init(
    group: String, version: String, kind: String, plural: String, isNamespaced: Bool = true,
    olderVersion: String? = nil
  ) {
    self.olderVersion = olderVersion
    self.group = group
    self.version = version
    self.kind = kind
    self.plural = plural
    self.isNamespaced = isNamespaced
  }

  /// The value of `apiVersion` in objects.
  package var apiVersion: String { group.isEmpty ? version : "\(group)/\(version)" }

  package static let namespace = ResourceType(
    group: "", version: "v1", kind: "Namespace", plural: "namespaces", isNamespaced: false)
  package static let secret = ResourceType(group: "", version: "v1", kind: "Secret", plural: "secrets")
  package static let configMap = ResourceType(group: "", version: "v1", kind: "ConfigMap", plural: "configmaps")
  package static let serviceAccount = ResourceType(
    group: "", version: "v1", kind: "ServiceAccount", plural: "serviceaccounts")
  package static let service = ResourceType(group: "", version: "v1", kind: "Service", plural: "services")
  package static let event = ResourceType(group: "", version: "v1", kind: "Event", plural: "events")
  package static let pod = ResourceType(group: "", version: "v1", kind: "Pod", plural: "pods")
  package static let lease = ResourceType(
    group: "coordination.k8s.io", version: "v1", kind: "Lease", plural: "leases")
  package static let deployment = ResourceType(
    group: "apps", version: "v1", kind: "Deployment", plural: "deployments")
  package static let statefulSet = ResourceType(
    group: "apps", version: "v1", kind: "StatefulSet", plural: "statefulsets")
  package static let daemonSet = ResourceType(group: "apps", version: "v1", kind: "DaemonSet", plural: "daemonsets")
  package static let job = ResourceType(group: "batch", version: "v1", kind: "Job", plural: "jobs")
  package static let role = ResourceType(
    group: "rbac.authorization.k8s.io", version: "v1", kind: "Role", plural: "roles")
  package static let clusterRole = ResourceType(
    group: "rbac.authorization.k8s.io", version: "v1", kind: "ClusterRole", plural: "clusterroles", isNamespaced: false)
  package static let roleBinding = ResourceType(
    group: "rbac.authorization.k8s.io", version: "v1", kind: "RoleBinding", plural: "rolebindings")
  package static let clusterRoleBinding = ResourceType(
    group: "rbac.authorization.k8s.io", version: "v1", kind: "ClusterRoleBinding", plural: "clusterrolebindings",
    isNamespaced: false)
  package static let customResourceDefinition = ResourceType(
    group: "apiextensions.k8s.io", version: "v1", kind: "CustomResourceDefinition",
    plural: "customresourcedefinitions", isNamespaced: false)
}

/// Names one object of a known type.
package struct ObjectName: Sendable, Hashable, CustomStringConvertible {
  /// Empty for types without namespaces.
  package var namespace: String
  package var name: String

  package init(namespace: String = "", name: String) {
    self.namespace = namespace
    self.name = name
  }

  package var description: String { namespace.isEmpty ? name : "\(namespace)/\(name)" }

  package static func == (a: ObjectName, b: ObjectName) -> Bool { a.name == b.name && a.namespace == b.namespace }

  package func hash(into hasher: inout Hasher) {
    hasher.combine(ByteKey(namespace))
    hasher.combine(ByteKey(name))
  }
}
