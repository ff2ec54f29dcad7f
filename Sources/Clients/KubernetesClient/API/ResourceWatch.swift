internal import Primitives

/// What a watch reports. A watch begins with all objects; `replaced` comes again when changes may have been missed.
package enum WatchEvent: Sendable {
  case replaced([KubernetesObject])
  case changed(KubernetesObject)
  case deleted(KubernetesObject)
}

/// Which objects to watch.
package struct WatchScope: Sendable, Equatable {
  package var type: ResourceType
  /// Nil for the whole cluster.
  package var namespace: String?
  /// A label selector.
  package var selector = ""
  /// Only the objects with this name. A role can limit its rights to such a watch.
  package var name: String?
  /// Receives only `metadata`, for types with large or secret contents.
  package var onlyMetadata = false
  /// Lists leave out pods without an image that contains this text. The API server cannot select by it, and all pods of
  /// a cluster would need much memory. Changes of other pods are still reported.
  package var image: String?
  /// Keeps the records of who wrote which field. They are often longer than the rest.
  var keepsManagedFields = false

  package init(_ type: ResourceType, namespace: String? = nil, selector: String = "", onlyMetadata: Bool = false) {
    self.type = type
    self.namespace = namespace
    self.selector = selector
    self.onlyMetadata = onlyMetadata
  }
}
