import ClusterFixture
import ExternalSecrets
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import ResourceDefinitions
import VaultSecrets

/// A custom resource in a simulation of the operator, with its Secret, its workload, and the state that the checks of
/// the invariants need.
final class DeliveredResource {
  enum Kind {
    case vault(Origin)
    case external(Origin)
    /// A generated password, which an ExternalSecret writes to a Secret or a PushSecret writes to the server.
    case password, push

    static let all: [Kind] =
      Origin.allCases.map { .vault($0) } + [
        .external(.kv), .external(.unreported), .external(.lease), .password, .push,
      ]
  }

  static let pushedPath = "secret/data/pushed"

  let kind: Kind
  let name: ObjectName
  let type: ResourceType
  let createsSecret: Bool
  private let cluster: SimulatedCluster
  /// The value last written to the Secret, and the value that the simulated workload's pods got at their last restart.
  var written: String?
  var started: String?
  /// The values that old pods still use during a rollout.
  var retiring: [String] = []
  var changes = 0
  var restarts = 0
  var rolloutEnd = 0
  /// The generated password, which the operator must neither lose nor replace.
  var generated: String?
  /// The value in the Secret, which the operator may overwrite only if the server has it too. Nil after a user has
  /// given it up by deleting the Secret, or by allowing the operator to overwrite it.
  var stored: String?
  var mustHaveSecret = false

  init(_ kind: Kind, _ name: String, in cluster: SimulatedCluster, _ history: History) throws {
    self.kind = kind
    self.name = ObjectName(namespace: "shop", name: name)
    self.cluster = cluster
    var spec: JSONObject
    (type, spec) = Self.resource(kind, history)
    createsSecret = type.group != ResourceType.vaultAuth.group || history.below(4) > 0
    if case .vault = kind {
      spec["vaultAuthRef"] = "login"
      spec["destination"] = ["name": .string(name), "create": .bool(createsSecret)]
      spec["rolloutRestartTargets"] = [["kind": "Deployment", "name": .string(name)]]
      try cluster.add(.deployment, name, ["replicas": 0, "template": ["metadata": [:]]])
    }
    try cluster.add(type, name, spec)
    if !createsSecret { try cluster.create(.secret, KubernetesObject(.secret, self.name)) }
    history.note("\(name) is \(type.kind) \(JSONText(spec).string)")
  }

  private static func resource(_ kind: Kind, _ history: History) -> (ResourceType, JSONObject) {
    let (interval, revokes) = (JSONValue.string("\(History.interval)s"), JSONValue.bool(history.below(2) == 0))
    func generator(_ kind: String) -> JSONValue { ["generatorRef": ["kind": .string(kind), "name": "made"]] }
    switch kind {
    case .vault(.kv):
      return (
        .vaultStaticSecret, ["type": "kv-v2", "mount": "secret", "path": "app", "refreshAfter": interval]
      )
    case .vault(.unreported):
      return (
        .vaultStaticSecret, ["type": "kv-v1", "mount": "other", "path": "value", "refreshAfter": interval]
      )
    case .vault(.staticRole):
      return (.vaultDynamicSecret, ["mount": "db", "path": "static-creds/app", "refreshAfter": interval])
    case .vault(.lease):
      return (
        .vaultDynamicSecret, ["mount": "db", "path": "creds/app", "refreshAfter": interval, "revoke": revokes]
      )
    case .vault(let origin):
      let role: JSONValue = origin == .certificate ? "plain" : "leased"
      return (.vaultPKISecret, ["mount": "pki", "role": role, "revoke": revokes])
    case .external(.lease):
      return (.externalSecret, ["dataFrom": [["sourceRef": generator("VaultDynamicSecret")]]])
    case .external(let origin):
      let (store, key): (JSONValue, JSONValue) = origin == .kv ? ("a", "app") : ("other", "value")
      return (
        .externalSecret,
        ["refreshInterval": interval, "secretStoreRef": ["name": store], "dataFrom": [["extract": ["key": key]]]]
      )
    case .password:
      let text: JSONValue = history.below(2) == 0 ? "{{ .password }}" : "{{ .password | b64enc }}"
      return (
        .externalSecret,
        [
          "refreshPolicy": "CreatedOnce", "dataFrom": [["sourceRef": generator("Password")]],
          "target": ["template": ["data": ["value": text]]],
        ]
      )
    case .push:
      let match: JSONValue = ["secretKey": "password", "remoteRef": ["remoteKey": "pushed", "property": "value"]]
      return (
        .pushSecret,
        [
          "deletionPolicy": "Delete", "updatePolicy": "IfNotExists", "secretStoreRefs": [["name": "a"]],
          "selector": generator("Password"), "data": [["match": match]],
        ]
      )
    }
  }

  var origin: Origin? {
    switch kind {
    case .vault(let origin), .external(let origin): origin
    case .password, .push: nil
    }
  }

  var hasWorkload: Bool { if case .vault = kind { true } else { false } }
  var isReady: Bool { cluster.object(type, name)?.condition("Ready")?.status == .yes }
  var secret: KubernetesObject? { cluster.object(.secret, name) }

  var value: String? {
    secret?["data"]?["value"]?.stringValue.flatMap { try? Base64.decode($0) }.map {
      String(decoding: $0, as: UTF8.self)
    }
  }

  /// The seconds between two periodic checks of this resource by the operator.
  var interval: Int {
    type == ResourceType.vaultPKISecret || (type == .externalSecret && origin == .lease) ? 60 : Int(History.interval)
  }
}

extension SimulatedCluster {
  func add(_ type: ResourceType, _ name: String, _ spec: JSONObject) throws {
    var object = KubernetesObject(type, ObjectName(namespace: "shop", name: name))
    object["spec"] = .object(spec)
    try create(type, object)
  }
}
