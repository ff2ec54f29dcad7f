internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import ResourceDefinitions

package struct GeneratorReference: Sendable, Equatable {
  package private(set) var kind: String
  package let name: String
  /// What a ClusterGenerator contains, as if it were an object in the namespace of its user.
  private(set) var embedded: KubernetesObject?

  init(_ fields: JSONObject) {
    kind = fields.text("kind") ?? ""
    name = fields.text("name") ?? ""
  }

  package var isForVault: Bool { kind == ResourceType.dynamicSecretGenerator.kind }
  /// Whether it needs no server. Generators that are neither belong to the External Secrets Operator.
  var isLocal: Bool { kind == ResourceType.passwordGenerator.kind || kind == ResourceType.uuidGenerator.kind }
  /// For a generator that is neither.
  var refusal: String { "the generator \(kind) is not supported; use Password, UUID or VaultDynamicSecret" }

  /// Until it is resolved.
  var isOfCluster: Bool { kind == ResourceType.clusterGenerator.kind }

  func resolved(for namespace: String, _ attempt: Attempt) throws(Interruption) -> GeneratorReference {
    guard isOfCluster else { return self }
    guard let object = try attempt.get(.clusterGenerator, ObjectName(name: name)) else {
      throw .failed(.reading, "ClusterGenerator \"\(name)\" does not exist")
    }
    return try checked { () throws(SyncFailure) in try resolved(for: namespace, by: object) }
  }

  func resolved(for namespace: String, by object: KubernetesObject) throws(SyncFailure) -> GeneratorReference {
    var reference: GeneratorReference = self
    reference.kind = object.spec.text("kind") ?? ""
    let members: [(ResourceType, String)] = [
      (.passwordGenerator, "passwordSpec"), (.uuidGenerator, "uuidSpec"),
      (.dynamicSecretGenerator, "vaultDynamicSecretSpec"),
    ]
    for (type, member) in members where type.kind == reference.kind {
      guard let spec = object.spec.object("generator")?.object(member) else {
        throw SyncFailure("ClusterGenerator \"\(name)\" needs generator.\(member)")
      }
      reference.embedded = KubernetesObject(type, ObjectName(namespace: namespace, name: name))
      reference.embedded?["spec"] = .object(spec)
    }
    return reference
  }
}
