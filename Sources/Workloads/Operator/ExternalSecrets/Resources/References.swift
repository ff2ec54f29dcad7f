internal import JSONText
package import KubernetesClient
internal import Primitives
internal import ResourceDefinitions

/// One entry of a Secret or ConfigMap.
package struct KeyReference: Sendable, Equatable {
  package let name: String
  /// Empty if the reference names no key.
  package let key: String
  /// Only a ClusterSecretStore can name another namespace.
  package let namespace: String?

  package init(name: String, key: String, namespace: String? = nil) {
    self.name = name
    self.key = key
    self.namespace = namespace
  }

  init?(_ fields: JSONObject?, defaultKey: String = "") {
    guard let fields, let name = fields.text("name") else { return nil }
    self.init(name: name, key: fields.text("key") ?? defaultKey, namespace: fields.text("namespace"))
  }
}

package struct AccountReference: Sendable, Equatable {
  package let name: String
  package let namespace: String?
  package let audiences: [String]

  package init(name: String, namespace: String? = nil, audiences: [String] = []) {
    self.name = name
    self.namespace = namespace
    self.audiences = audiences
  }

  init?(_ fields: JSONObject?) {
    guard let fields, let name = fields.text("name") else { return nil }
    self.init(name: name, namespace: fields.text("namespace"), audiences: fields.texts("audiences"))
  }
}

/// The store that a resource names.
package struct StoreReference: Sendable, Hashable {
  package enum Kind: String, Sendable, CaseIterable {
    case namespaced = "SecretStore"
    case cluster = "ClusterSecretStore"
  }

  package let kind: Kind
  package let name: String

  package init(kind: Kind = .namespaced, name: String) {
    self.kind = kind
    self.name = name
  }

  init?(_ fields: JSONObject?) throws(SyncFailure) {
    guard let fields, let name = fields.text("name") else { return nil }
    self.init(kind: try fields.choice("kind", default: .namespaced), name: name)
  }

  package var type: ResourceType { kind == .cluster ? .clusterSecretStore : .secretStore }

  /// The store's place if an object of this namespace refers to it.
  package func objectName(from namespace: String) -> ObjectName {
    ObjectName(namespace: kind == .cluster ? "" : namespace, name: name)
  }

  package static func == (a: StoreReference, b: StoreReference) -> Bool { a.kind == b.kind && a.name == b.name }
  package func hash(into hasher: inout Hasher) { hasher.combine(ByteKey(name)) }
}
