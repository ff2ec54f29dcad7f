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
    /// A static role that a VaultStaticSecret reads as version 1 of KV, or that a generator reads.
    case roleAsKV, generatedRole
    /// A generated password, which an ExternalSecret writes to a Secret or a PushSecret writes to the server.
    case password, push

    static let all: [Kind] =
      Origin.allCases.map { .vault($0) } + [
        .external(.kv), .external(.unreported), .external(.lease), .external(.staticRole), .roleAsKV, .generatedRole,
        .password, .push,
      ]
  }

  static let gracePeriod = 15
  private static let salt: JSONValue = "{{ randInt 0 1000000000 }}"
  static let pushedPath = "secret/data/pushed"

  let kind: Kind
  let name: ObjectName
  let type: ResourceType
  let createsSecret: Bool
  /// Whether a template adds a key with a random number.
  let isSalted: Bool
  private let cluster: SimulatedCluster
  private let refreshSeconds: Int
  /// The value last written to the Secret, and the value that the simulated workload's pods got at their last restart.
  var written: String?
  var started: String?
  /// The values that old pods still use during a rollout.
  var retiring: [String] = []
  var changes = 0
  var restarts = 0
  /// When the new pods are ready, and when the old ones have ended.
  var rolloutEnd = 0
  var podEnd = 0
  /// How many writes without a new value, and how many replacements of a working credential, users have caused.
  var justifiedWrites = 0
  var justifiedReplacements = 0
  /// When the Secret was last written, and for how many seconds it has been ready and right since the last restore.
  var lastWrite = 0
  var secondsInSync = 0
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
    refreshSeconds = Int(Self.origin(of: kind) == .unreported ? History.shortInterval : history.interval)
    var spec: JSONObject
    (type, spec) = Self.resource(kind, history)
    createsSecret = type.group != ResourceType.vaultAuth.group || history.below(4) > 0
    isSalted = Self.origin(of: kind) != nil && history.below(3) == 0
    if type.group == ResourceType.vaultAuth.group {
      spec["vaultAuthRef"] = "login"
      spec["destination"] = ["name": .string(name), "create": .bool(createsSecret)]
      spec["rolloutRestartTargets"] = [["kind": "Deployment", "name": .string(name)]]
      if isSalted {
        var destination = spec["destination"]?.objectValue ?? [:]
        destination["transformation"] = ["templates": ["salt": ["text": Self.salt]]]
        spec["destination"] = .object(destination)
      }
    } else if isSalted {
      spec["target"] = ["template": ["mergePolicy": "Merge", "data": ["salt": Self.salt]]]
    }
    try cluster.add(type, name, spec)
    if hasWorkload {
      let pod: JSONValue = ["metadata": [:], "spec": ["terminationGracePeriodSeconds": .int(Int64(Self.gracePeriod))]]
      let selector: JSONValue = ["matchLabels": ["app": .string(name)]]
      try cluster.add(.deployment, name, ["replicas": 1, "selector": selector, "template": pod])
    }
    if hasWorkload, type == .externalSecret {
      let targets: JSONValue = ["coffer.dev/rollout-restart-targets": .string("Deployment/\(name)")]
      try cluster.patch(type, self.name, ["metadata": ["annotations": targets]])
    }
    if !createsSecret { try cluster.create(.secret, KubernetesObject(.secret, self.name)) }
    history.note("\(name) is \(type.kind) \(JSONText(spec).string)")
  }

  private static func resource(_ kind: Kind, _ history: History) -> (ResourceType, JSONObject) {
    let seconds = origin(of: kind) == .unreported ? History.shortInterval : history.interval
    let (interval, revokes) = (JSONValue.string("\(seconds)s"), JSONValue.bool(history.below(2) == 0))
    func generator(_ kind: String, _ name: JSONValue = "made") -> JSONValue {
      ["generatorRef": ["kind": .string(kind), "name": name]]
    }
    switch kind {
    case .vault(.kv):
      return (
        .vaultStaticSecret, ["type": "kv-v2", "mount": "secret", "path": "app", "refreshAfter": interval]
      )
    case .vault(.unreported):
      return (
        .vaultStaticSecret, ["type": "kv-v1", "mount": "other", "path": "value", "refreshAfter": interval]
      )
    case .roleAsKV:
      return (
        .vaultStaticSecret, ["type": "kv-v1", "mount": "db", "path": "static-creds/app", "refreshAfter": interval]
      )
    case .generatedRole:
      return (
        .externalSecret,
        ["refreshInterval": interval, "dataFrom": [["sourceRef": generator("VaultDynamicSecret", "role")]]]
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
      let (store, key): (JSONValue, JSONValue) =
        origin == .kv ? ("a", "app") : origin == .staticRole ? ("db", "static-creds/app") : ("other", "value")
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

  var origin: Origin? { Self.origin(of: kind) }

  private static func origin(of kind: Kind) -> Origin? {
    switch kind {
    case .vault(let origin), .external(let origin): origin
    case .roleAsKV, .generatedRole: .staticRole
    case .password, .push: nil
    }
  }

  var hasWorkload: Bool { origin != nil }
  var hasDestination: Bool { type.group == ResourceType.vaultAuth.group }
  /// Whether a new Secret differs from a deleted one, although the secret is the same.
  var varies: Bool { isSalted || (origin == .staticRole && type != ResourceType.vaultDynamicSecret) }
  var isReady: Bool { cluster.object(type, name)?.condition("Ready")?.status == .yes }
  var secret: KubernetesObject? { cluster.object(.secret, name) }

  var value: String? {
    secret?["data"]?["value"]?.stringValue.flatMap { try? Base64.decode($0) }.map {
      String(decoding: $0, as: UTF8.self)
    }
  }

  /// The seconds between two periodic checks of this resource by the operator.
  var interval: Int {
    type == ResourceType.vaultPKISecret || (type == .externalSecret && origin == .lease) ? 60 : refreshSeconds
  }
}

extension SimulatedCluster {
  func add(_ type: ResourceType, _ name: String, _ spec: JSONObject) throws {
    var object = KubernetesObject(type, ObjectName(namespace: "shop", name: name))
    object["spec"] = .object(spec)
    try create(type, object)
  }
}
