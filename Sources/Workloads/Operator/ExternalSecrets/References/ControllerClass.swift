internal import JSONText
package import KubernetesClient
internal import Primitives
package import Reconciliation
internal import ResourceDefinitions

/// The operator for which a store or generator is meant, by its provider and `spec.controller`.
package enum ControllerClass: Sendable {
  /// The External Secrets Operator leaves it alone, together with each resource that uses it.
  case coffer
  /// Either operator can serve it.
  case unnamed
  /// It has another provider, or names another operator.
  case foreign

  /// The value of `spec.controller` that means Coffer.
  package static let name: String = "coffer"

  init(_ controller: String) {
    // "default" is the class of an External Secrets Operator without settings.
    self = controller == Self.name ? .coffer : ["", "default"].contains(controller) ? .unnamed : .foreign
  }

  init(ofStore store: KubernetesObject) {
    let isForVault = store.spec.object("provider")?.vaultProvider != nil
    self = isForVault ? ControllerClass(store.spec.text("controller") ?? "") : .foreign
  }

  /// The classes of all stores and generators that decide who serves the object. Missing ones have none.
  ///
  /// It reads the references as the External Secrets Operator does, even from a resource that Coffer would refuse.
  package static func all(
    of object: KubernetesObject, _ type: ResourceType, _ attempt: Attempt
  ) throws(Interruption) -> [ControllerClass] {
    let namespace = object.name.namespace
    switch type {
    case .externalSecret: return try ofExternalSecret(object.spec, in: namespace, attempt)
    case .pushSecret: return ofPushSecret(object.spec, status: object.status, in: namespace, attempt)
    case .clusterExternalSecret, .clusterPushSecret:
      // The External Secrets Operator makes the children whichever controller their stores name.
      let classes =
        ofStores(references(in: object.spec.object("externalSecretSpec") ?? [:]), in: namespace, attempt)
        + ofPushSecret(object.spec.object("pushSecretSpec") ?? [:], status: [:], in: namespace, attempt)
      return classes.map { $0 == .coffer ? .unnamed : $0 }
    default: return [ControllerClass(ofStore: object)]
    }
  }

  /// Whether a generator, which no watch shows, can change the result of `all`.
  package static func dependsOnGenerator(_ object: KubernetesObject) -> Bool {
    generators(in: object.spec).contains { $0.isForVault || $0.isOfCluster }
  }

  private static func generators(in spec: JSONObject) -> [GeneratorReference] {
    spec.objects("dataFrom").compactMap { $0.object("sourceRef")?.object("generatorRef") }.map(GeneratorReference.init)
  }

  private static func ofExternalSecret(
    _ spec: JSONObject, in namespace: String, _ attempt: Attempt
  ) throws(Interruption) -> [ControllerClass] {
    var classes = ofStores(references(in: spec), in: namespace, attempt)
    for reference in generators(in: spec) {
      if let generator = try settings(of: reference, in: namespace, attempt) {
        classes.append(ControllerClass(generator["controller"]?.stringValue ?? ""))
      }
    }
    return classes
  }

  /// The `spec` of a generator for Vault. Nil for other kinds, and if it is missing or may not be read: the sync then
  /// reports that.
  private static func settings(
    of reference: GeneratorReference, in namespace: String, _ attempt: Attempt
  ) throws(Interruption) -> JSONValue? {
    do throws(Interruption) {
      if reference.isForVault {
        return try attempt.get(.dynamicSecretGenerator, ObjectName(namespace: namespace, name: reference.name))?["spec"]
      }
      guard reference.isOfCluster else { return .none }
      let object = try attempt.get(.clusterGenerator, ObjectName(name: reference.name))
      return object?.spec["generator"]?["vaultDynamicSecretSpec"]
    } catch {
      guard case .kubernetes(let failure) = error, [400, 403, 404].contains(failure.status) else { throw error }
      return .none
    }
  }

  private static func references(in spec: JSONObject) -> [JSONObject] {
    let sources = (spec.objects("data") + spec.objects("dataFrom")).compactMap { $0.object("sourceRef") }
    return ([spec.object("secretStoreRef")] + sources.map { $0.object("storeRef") }).compactMap(\.self)
  }

  private static func ofPushSecret(
    _ spec: JSONObject, status: JSONObject, in namespace: String, _ attempt: Attempt
  ) -> [ControllerClass] {
    var classes = ofStores(spec.objects("secretStoreRefs"), in: namespace, attempt)
    for fields in spec.objects("secretStoreRefs") where fields.text("name") == nil {
      guard let selector = fields.object("labelSelector").map(LabelSelector.init(fields:)) else { continue }
      let isCluster = fields.text("kind") == StoreReference.Kind.cluster.rawValue
      let stores = attempt.objects(
        isCluster ? .clusterSecretStore : .secretStore, namespace: isCluster ? "" : namespace)
      // A change of a selected store starts the next attempt.
      let selected = stores.filter { selector.matches($0.labels) }
        .compactMap { attempt.object(isCluster ? .clusterSecretStore : .secretStore, $0.name) }
        .map(ControllerClass.init(ofStore:))
      classes += selected.allSatisfy { $0 == .foreign } ? selected : selected.filter { $0 != .foreign }
    }
    guard classes.isEmpty else { return classes }
    // Whoever has pushed the secrets deletes them.
    return (status.object("syncedPushSecrets")?.names ?? []).compactMap { key in
      StoreReference(statusKey: key).flatMap { attempt.object($0.type, $0.objectName(from: namespace)) }
    }.map(ControllerClass.init(ofStore:))
  }

  private static func ofStores(_ references: [JSONObject], in namespace: String, _ attempt: Attempt)
    -> [ControllerClass]
  {
    references.compactMap { fields in
      (try? StoreReference(fields)).flatMap { attempt.object($0.type, $0.objectName(from: namespace)) }
    }.map(ControllerClass.init(ofStore:))
  }
}
