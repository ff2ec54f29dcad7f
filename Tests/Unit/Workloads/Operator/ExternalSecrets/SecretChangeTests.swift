import JSONText
import KubernetesClient
import Primitives
import SecretMemory
import Testing

@testable import ExternalSecrets

@Suite struct SecretChangeTests {
  static func resource(_ target: JSONObject = [:], name: String = "web") throws -> ExternalSecret {
    var object = KubernetesObject(.externalSecret, ObjectName(namespace: "shop", name: name))
    object.metadata["uid"] = "u-1"
    object["spec"] = ["dataFrom": [["extract": ["key": "web"]]], "target": .object(target)]
    return try ExternalSecret(object)
  }

  static func plan(
    _ target: JSONObject, _ data: SecretData, live: KubernetesObject? = nil
  ) throws -> SecretChange {
    try SecretChange.plan(
      try resource(target), SecretContents(data: data, labels: ["team": "a"]), live: live,
      isForeign: { $0.hasPrefix("helm.sh/") })
  }

  /// A Secret that somebody made with kubectl.
  static func foreign(_ more: JSONObject = [:]) -> KubernetesObject {
    var secret = KubernetesObject(.secret, ObjectName(namespace: "shop", name: "web"))
    secret.secretData = ["password": SecretBytes("old"), "own": SecretBytes("kept")]
    secret["type"] = "Opaque"
    secret.labels = ["zone": "b"]
    for member in more.members { secret[member.name] = member.value }
    return secret
  }

  static func written(_ change: SecretChange) throws -> KubernetesObject {
    switch change {
    case .create(let secret), .replace(let secret): secret
    default: throw SyncFailure("no write: \(change)")
    }
  }

  /// Recorded from the External Secrets Operator.
  @Test func hashesAreCompatible() {
    #expect(
      DataHash.ofData(["api_key": SecretBytes("key-1")]) == "0abdbb7c852b7d3dc4262b57b8301ffa2521b2e85fe2dca85aea9977")
    #expect(
      DataHash.ofOwner(namespace: "llm", name: "openai-api-key")
        == "459fb6b84abec1e5b76676c78d1e1ba8df3f2c29b07de916d6aaef91")
  }

  @Test func createsAnOwnedSecret() throws {
    guard case .create(let secret) = try Self.plan([:], ["password": SecretBytes("first")]) else {
      Issue.record("expected a new Secret")
      return
    }
    #expect(secret["data"] == ["password": "Zmlyc3Q="])
    #expect(secret["type"] == "Opaque")
    #expect(secret.labels["team"] == "a")
    #expect(secret.labels[SecretNames.managedLabel] == "true")
    #expect(secret.owners.first?["uid"] == "u-1")
    #expect(secret.isIntact)
    #expect(try Self.plan([:], ["password": SecretBytes("first")], live: secret) == .keep)
  }

  @Test(arguments: [
    ("Owner", ["password"], true), ("Orphan", ["password"], false), ("Merge", ["own", "password"], false),
    ("CreateOrMerge", ["own", "password"], false),
  ])
  func takesOverASecret(_ policy: String, _ keys: [String], _ isOwner: Bool) throws {
    let change = try Self.plan(
      ["creationPolicy": .string(policy)], ["password": SecretBytes("first")], live: Self.foreign())
    let secret = try Self.written(change)
    #expect(secret.secretData.keys.sorted() == keys)
    #expect(secret.secretData["password"] == SecretBytes("first"))
    #expect(secret.labels["zone"] == "b")
    #expect(secret.owners.isEmpty == !isOwner)
    #expect((secret.labels[SecretNames.ownerLabel] != nil) == isOwner)
  }

  @Test func policiesWithoutCreation() throws {
    #expect(try Self.plan(["creationPolicy": "Merge"], [:]) == .awaitCreation)
    #expect(try Self.plan(["creationPolicy": "None"], [:], live: Self.foreign()) == .ignore)
  }

  /// What this ExternalSecret wrote before and no longer wants goes. The rest belongs to others.
  @Test func removesItsOldFields() throws {
    var live = Self.foreign()
    live.secretData = ["gone": SecretBytes("1"), "own": SecretBytes("kept")]
    live.labels = ["tier": "backend", "zone": "b", "helm.sh/chart": "x"]
    let managed = parsed(
      #"""
      {"fields": [
        {"manager": "externalsecrets.external-secrets.io/web", "fieldsV1": {
          "f:data": {".": {}, "f:gone": {}},
          "f:metadata": {"f:labels": {"f:tier": {}, "f:helm.sh/chart": {}}, "f:annotations": {}}}},
        {"manager": "kubectl", "fieldsV1": {"f:data": {"f:own": {}}}}]}
      """#)
    live.metadata["managedFields"] = managed["fields"]
    let secret = try Self.written(try Self.plan(["creationPolicy": "Merge"], ["new": SecretBytes("2")], live: live))
    #expect(secret.secretData.keys.sorted() == ["new", "own"])
    #expect(secret.labels.keys.sorted() == ["helm.sh/chart", SecretNames.managedLabel, "team", "zone"])
  }

  @Test func immutableSecretsStay() throws {
    let live = Self.foreign(["immutable": true])
    #expect(try Self.plan(["immutable": true], ["password": SecretBytes("new")], live: live) == .keep)
    #expect(try Self.written(try Self.plan(["immutable": true], [:], live: Self.foreign())).isImmutable)
  }

  @Test(arguments: [("ExternalSecret", SyncFailure.Step.owning), ("Cluster", .adopting)])
  func refusesASecretOfAnotherOwner(_ kind: String, _ step: SyncFailure.Step) throws {
    var live = Self.foreign()
    let owner: JSONObject = ["kind": .string(kind), "name": "other", "uid": "u-2", "controller": true]
    live.metadata["ownerReferences"] = .array([.object(owner)])
    #expect { try Self.plan([:], [:], live: live) } throws: { ($0 as? SyncFailure)?.step == step }
    #expect(throws: Never.self) { try Self.plan(["creationPolicy": "Merge"], [:], live: live) }
  }

  @Test func refusesAnotherTypeAndBadKeys() throws {
    let contents = SecretContents(type: "kubernetes.io/tls", data: [:])
    let resource = try Self.resource()
    #expect(throws: SyncFailure.self) {
      try SecretChange.plan(resource, contents, live: Self.foreign(), isForeign: { _ in false })
    }
    #expect { try Self.plan([:], ["größe": SecretBytes("1")]) } throws: { "\($0)".contains("größe") }
  }
}
