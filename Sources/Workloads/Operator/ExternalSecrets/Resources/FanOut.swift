package import JSONText
package import KubernetesClient
package import Primitives
internal import ResourceDefinitions

/// A ClusterExternalSecret or ClusterPushSecret: the same object in each namespace that matches.
package struct FanOut: Sendable, Equatable {
  package enum Kind: Sendable { case externalSecret, pushSecret }

  package let kind: Kind
  package let name: String
  package let uid: String
  /// The name of the objects that are made.
  package let childName: String
  package let childSpec: JSONObject
  package let childLabels: StringMap<String>
  package let childAnnotations: StringMap<String>
  /// One match is enough.
  package let selectors: [LabelSelector]
  package let namespaces: [String]
  package let refreshInterval: TimeSpan?

  package init(_ kind: Kind, _ object: KubernetesObject) throws(SyncFailure) {
    self.kind = kind
    let spec = object.spec
    let prefix = kind == .externalSecret ? "externalSecret" : "pushSecret"
    name = object.name.name
    uid = object.uid
    childName = spec.text(prefix + "Name") ?? object.name.name
    childSpec = spec.object(prefix + "Spec") ?? [:]
    let metadata = spec.object(prefix + "Metadata") ?? [:]
    childLabels = metadata.textMap("labels")
    childAnnotations = metadata.textMap("annotations")
    selectors = (spec.objects("namespaceSelectors") + (spec.object("namespaceSelector").map { [$0] } ?? []))
      .map(LabelSelector.init(fields:))
    namespaces = spec.texts("namespaces")
    refreshInterval = try spec.duration("refreshTime")
  }

  package func includes(namespace: String, labels: StringMap<String>) -> Bool {
    namespaces.contains(namespace) || selectors.contains { $0.matches(labels) }
  }
}
