internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import ResourceDefinitions

package struct GeneratorReference: Sendable, Equatable {
  package private(set) var kind: String
  package let name: String
  /// The generator inside a ClusterGenerator, as if it were an object in the namespace of the resource that uses it.
  private(set) var embedded: KubernetesObject?

  init(_ fields: JSONObject) {
    kind = fields.text("kind") ?? ""
    name = fields.text("name") ?? ""
  }

  package var isForVault: Bool { kind == ResourceType.dynamicSecretGenerator.kind }
  /// Whether the generator (Password or UUID) needs no server. Generators that are neither local nor for Vault are left
  /// to the External Secrets Operator.
  var isLocal: Bool { kind == ResourceType.passwordGenerator.kind || kind == ResourceType.uuidGenerator.kind }
  /// The error message for a generator of an unsupported kind.
  var refusal: String { "the generator \(kind) is not supported; use Password, UUID or VaultDynamicSecret" }

  /// Whether the reference names a ClusterGenerator. Once resolved, it has the kind of the generator inside instead.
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
