import ClusterFixture
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import ResourceDefinitions
import Testing
import WorkloadStatus

/// A simulated operator with one resource, whose Secret `app` has the key `key`, and the pods that take it.
struct PodSite {
  enum Kind: CaseIterable {
    case version, externalVersion, lease, externalLease, staticRole, externalStaticRole, certificate
  }

  let kind: Kind
  let simulation: OperatorSimulation
  let type: ResourceType
  let name = ObjectName(namespace: "shop", name: "app")
  var cluster: SimulatedCluster { simulation.cluster }
  private static let kvPath = "secret/data/shop/app"
  private static let rolePath = "postgres/static-creds/shop"

  /// The key that a change replaces.
  var key: String {
    switch kind {
    case .lease, .externalLease: "username"
    case .certificate: "serial_number"
    default: "password"
    }
  }

  /// A key that no change replaces.
  var lastingKey: String {
    switch kind {
    case .lease, .externalLease: "password"
    case .certificate: "private_key"
    default: "username"
    }
  }

  init(_ kind: Kind) throws {
    self.kind = kind
    let destination: JSONValue = ["name": "app", "create": true]
    switch kind {
    case .version, .lease, .staticRole, .certificate:
      let team = try SimulatedTeam(leaseDuration: 86400)
      simulation = team.simulation
      type = kind == .version ? .vaultStaticSecret : kind == .certificate ? .vaultPKISecret : .vaultDynamicSecret
      var spec: JSONObject =
        switch kind {
        case .version: ["type": "kv-v2", "mount": "secret", "path": "shop/app", "refreshAfter": "30s"]
        case .certificate: ["mount": "pki", "role": "web"]
        default: ["mount": "postgres", "path": kind == .lease ? "creds/shop" : "static-creds/shop"]
        }
      spec["vaultAuthRef"] = "shop"
      spec["destination"] = destination
      write("first")
      try team.create(type, "app", spec)
    case .externalVersion, .externalLease, .externalStaticRole:
      let shop = try SimulatedShop(leaseDuration: 86400)
      simulation = shop.simulation
      type = .externalSecret
      write("first")
      if kind == .externalVersion {
        try shop.createStore()
        try shop.createExternalSecret("app", reads: "shop/app")
      } else {
        try shop.create(
          .dynamicSecretGenerator, "app",
          #"""
          {"path": "\#(kind == .externalLease ? "postgres/creds/shop" : Self.rolePath)", "provider": {
            "server": "https://vault", "auth": {"kubernetes": {"role": "shop", "serviceAccountRef": {"name": "shop"}}}}}
          """#)
        try shop.create(
          .externalSecret, "app",
          #"{"refreshInterval": "24h", "dataFrom": [{"sourceRef": {"generatorRef": {"kind": "VaultDynamicSecret", "name": "app"}}}]}"#
        )
      }
    }
    simulation.run(.seconds(5))
  }

  private func write(_ password: String) {
    simulation.vault.write(Self.kvPath, ["username": "shop", "password": .string(password)])
    let rotated = JSONValue.string(simulation.now.rfc3339)
    simulation.vault.write(
      Self.rolePath, ["username": "shop", "password": .string(password), "last_vault_rotation": rotated])
  }

  func value(_ key: String) -> String? {
    cluster.object(.secret, name)?.decodedData[key].map { String(decoding: $0, as: UTF8.self) }
  }

  func annotate(_ annotation: String, _ value: JSONValue) throws {
    try cluster.patch(type, name, ["metadata": ["annotations": [annotation: value]]])
    simulation.run(.seconds(5))
  }

  /// A routine change. The old value goes on working, except that of a static role.
  func change() throws {
    let old = value(key)
    write(simulation.now.rfc3339)
    if [.lease, .externalLease, .certificate].contains(kind) {
      try annotate("force-sync", .string(simulation.now.rfc3339))
    }
    for _ in 0..<70 where value(key) == old { simulation.run(.seconds(1)) }
    try #require(value(key) != old)
    simulation.run(.seconds(5))
  }

  /// Ends the first value, which `change` has replaced.
  func end(_ first: String) {
    switch kind {
    case .version, .externalVersion: simulation.vault.destroy(Self.kvPath, version: 1)
    case .lease, .externalLease: simulation.vault.revoke("postgres/creds/shop/" + first.dropFirst(2))
    case .certificate: simulation.vault.revoke(serial: first)
    case .staticRole, .externalStaticRole: break
    }
    simulation.run(.seconds(61))
  }

  /// - Parameters:
  ///   - key: the one that it takes. Nil for all.
  ///   - owner: as `Kind/name`.
  func start(_ pod: String, taking key: String? = nil, owner: String = "", isReady: Bool = true) throws {
    let source: JSONValue = ["name": "app", "key": .string(key ?? "")]
    let container: JSONValue =
      key == nil
      ? ["name": "web", "envFrom": [["secretRef": source]]]
      : ["name": "web", "env": [["valueFrom": ["secretKeyRef": source]]]]
    let state: JSONValue = ["running": ["startedAt": .string(simulation.now.rfc3339)]]
    try start(
      pod, spec: ["containers": [container]], owner: owner,
      status: [
        "containerStatuses": [["name": "web", "state": state]],
        "conditions": [["type": "Ready", "status": isReady ? "True" : "False"]],
      ])
  }

  func start(_ pod: String, spec: JSONValue, owner: String = "", status: JSONValue) throws {
    var object = KubernetesObject(.pod, ObjectName(namespace: "shop", name: pod))
    object["spec"] = spec
    object.metadata["creationTimestamp"] = .string(simulation.now.rfc3339)
    if case (let kind, let name?) = owner.cut(at: "/") {
      let controller = kind == "Deployment" ? ["ReplicaSet", "\(name)-abc"] : [String(kind), String(name)]
      object.labels["pod-template-hash"] = "abc"
      object.metadata["ownerReferences"] = [
        ["controller": true, "kind": .string(controller[0]), "name": .string(controller[1])]
      ]
    }
    try cluster.create(.pod, object)
    try cluster.patch(.pod, object.name, ["status": status], subresource: "status")
    simulation.run(.seconds(2))
  }

  func add(_ type: ResourceType, _ workload: String, metadata: JSONObject = [:], spec: JSONObject = [:]) throws {
    var object = KubernetesObject(type, ObjectName(namespace: "shop", name: workload))
    for member in metadata.members { object.metadata[member.name] = member.value }
    var spec = spec
    spec["template"] = ["metadata": [:]]
    object["spec"] = .object(spec)
    try cluster.create(type, object)
  }

  func restarts(_ type: ResourceType, _ workload: String) -> Int64 {
    (cluster.object(type, ObjectName(namespace: "shop", name: workload))?.generation ?? 0) - 1
  }

  func remove(_ pod: String) throws { try cluster.delete(.pod, ObjectName(namespace: "shop", name: pod)) }

  var pods: [String] { cluster.objects(.pod).map(\.name.name) }

  var restartMessage: String {
    let resource = cluster.object(type, name)
    return resource?.condition("RolloutRestart")?.message ?? resource?.annotations[ObjectChange.restartState] ?? ""
  }

  func entry() throws -> StatusEntry {
    try #require(
      try ClusterWorkloads(cluster, namespace: "shop", now: simulation.now).entries.first { $0.target == "app" })
  }

  func outdated() throws -> [String] { try entry().outdatedPods.map(\.pod.name.name) }
  func dead() throws -> [String] { try entry().deadPods.map(\.pod.name.name) }
}
