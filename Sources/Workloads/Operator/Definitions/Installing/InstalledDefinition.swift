internal import JSONText
package import KubernetesClient
internal import Primitives

/// A CRD as the cluster has it, beside Coffer's definition of the same kind.
package struct InstalledDefinition: Sendable {
  let definition: ResourceDefinition
  let object: KubernetesObject

  /// The CRDs of these families that exist.
  package static func all(
    _ api: any KubernetesAPI, of families: [ResourceFamily] = ResourceFamily.allCases
  ) throws(KubernetesError) -> [InstalledDefinition] {
    var installed: [InstalledDefinition] = []
    for definition in families.flatMap(\.definitions) {
      guard let object = try api.get(.customResourceDefinition, ObjectName(name: definition.name)) else { continue }
      installed.append(InstalledDefinition(definition: definition, object: object))
    }
    return installed
  }

  package var name: String { definition.name }

  /// Whether Coffer has created or adopted the CRD, and nobody else has changed its `spec` since.
  package var isOwn: Bool {
    let managers = object.fieldManagers.filter { $0.manages(["spec"]) }
    return !managers.isEmpty && managers.allSatisfy(\.isCoffer)
  }

  /// Why Coffer cannot serve the objects of this CRD; nil if it can.
  package var problem: String? {
    guard ResourceKind.types(.watched).contains(definition.type) else { return nil }
    guard let served = definition.versions.lazy.compactMap({ servedVersion($0.name) }).first else {
      return "the CRD \(name) serves no version that Coffer knows: \(Self.remedy)"
    }
    // The API server drops fields that the schema lacks, and pending restarts are stored in the conditions.
    let status = served["schema"]?["openAPIV3Schema"]?["properties"]?["status"]
    guard ResourceKind.types(.writesSecret).contains(definition.type), let fields = status?["properties"],
      fields["conditions"] == nil, status?["x-kubernetes-preserve-unknown-fields"] != true
    else { return nil }
    return "the CRD \(name) lacks status.conditions, without which no workload restarts: \(Self.remedy)"
  }

  /// What to do with manifests whose version Coffer knows, but this CRD does not serve; nil if it serves them all.
  var adviceOnVersions: String? {
    let names = definition.versions.map(\.name)
    guard let served = names.first(where: { servedVersion($0) != nil }),
      let missing = names.first(where: { servedVersion($0) == nil })
    else { return nil }
    return "the CRD \(name) does not serve \(missing): write apiVersion: \(definition.group)/\(served) in manifests, "
      + "or run `coffer kubernetes adopt-crds` once its operator is gone"
  }

  private static let remedy: String =
    "upgrade the CRDs of its operator, or stop that operator and run `coffer kubernetes adopt-crds`"

  var hasWebhook: Bool { object.spec["conversion"]?["strategy"] == "Webhook" }
  var versions: [JSONValue] { object.spec["versions"]?.arrayValue ?? [] }
  /// The versions in which the cluster may hold objects.
  var storedVersions: [String] {
    let current = versions.filter { $0["storage"] == true }.compactMap { $0["name"]?.stringValue }
    return current + (object.status["storedVersions"]?.arrayValue ?? []).compactMap(\.stringValue)
  }

  private func servedVersion(_ name: String) -> JSONValue? {
    versions.first { $0["name"] == .string(name) && $0["served"] == true }
  }
}
