internal import ExternalSecrets
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import ResourceDefinitions

/// A store or generator for Vault. Its field `controller` moves it, and all that uses it, from one operator to another.
struct MovableSource {
  static let types: [ResourceType] = ResourceKind.types(.store) + [.dynamicSecretGenerator, .clusterGenerator]
  /// The value of `controller` before.
  private static let annotation: String = "coffer.dev/former-controller"

  let type: ResourceType
  let object: KubernetesObject
  /// Of the field `controller`.
  private let path: [String]

  /// Nil for other kinds and providers.
  init?(_ type: ResourceType, _ object: KubernetesObject) {
    self.type = type
    self.object = object
    switch type {
    case .secretStore, .clusterSecretStore:
      guard ["vault", "openBao"].contains(where: { object.spec["provider"]?[$0] != nil }) else { return nil }
      path = ["spec", "controller"]
    case .dynamicSecretGenerator: path = ["spec", "controller"]
    case .clusterGenerator where object.spec["generator"]?["vaultDynamicSecretSpec"] != nil:
      path = ["spec", "generator", "vaultDynamicSecretSpec", "controller"]
    default: return nil
    }
  }

  var title: String { "\(type.kind) \(object.name)" }
  var field: String { path.joined(separator: ".") }
  var isCoffers: Bool { controller == ControllerClass.name }
  private var controller: String { path.reduce(JSONValue.object(object.json)) { $0[$1] ?? .null }.stringValue ?? "" }

  /// The merge patch that moves the object to Coffer.
  var handingOver: JSONObject {
    patch(.string(ControllerClass.name), former: controller.isEmpty ? .null : .string(controller))
  }
  var givingBack: JSONObject { patch(object.annotations[Self.annotation].map { .string($0) } ?? .null, former: .null) }

  /// Operators write the status at any time, so the patch names no `resourceVersion`.
  private func patch(_ controller: JSONValue, former: JSONValue) -> JSONObject {
    var patch = path.reversed().reduce(controller) { [$1: $0] }.objectValue ?? [:]
    patch["metadata"] = ["uid": .string(object.uid), "annotations": [Self.annotation: former]]
    return patch
  }
}
