import ClusterFixture
import ExternalSecrets
import Handover
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import ResourceDefinitions
import SecretMemory
import ServerLogging
import ServerMetrics
import VaultSecrets

@testable import KubernetesOperator

/// Simulates the operator, with its real code for logins and event streams, managing two resources under random faults.
final class OperatorHistory {
  private static let login = ObjectName(namespace: "shop", name: "login")

  private let history: History
  private let cluster = SimulatedCluster()
  private var resources: [DeliveredResource] = []
  private var process: (runtime: OperatorRuntime, api: ModelAPIServer, http: ModelConnection)?
  private var restartDue = 0
  private let refusesPods: Bool
  private var conditions = (failureRate: UInt64(0), refusesSecrets: false, holdsWatches: false)
  /// Every credential that the operator has ever written to a Secret.
  private var delivered: StringSet = []
  /// Whether an unused lease is excusable, because a fault may have struck between its creation and its revocation.
  private var mayLeak = false
  /// Such a fault can also strike between the write of a Secret and that of the status which names its lease.
  private var mayLoseStatus: Bool { mayLeak }
  private var server: ModelServer { history.server }

  init(seed: UInt64) throws {
    history = History(seed: seed)
    refusesPods = history.below(3) == 0
    var secret = KubernetesObject(.secret, Self.login)
    secret["data"] = ["id": "aWQ="]
    try cluster.create(.secret, secret)
    try cluster.add(.vaultConnection, "server", ["address": "http://server:8200"])
    try cluster.add(
      .vaultAuth, "login",
      [
        "vaultConnectionRef": "server", "method": "appRole", "mount": "approle",
        "appRole": ["roleId": "shop", "secretRef": "login"],
      ])
    func provider(_ path: JSONValue, _ version: JSONValue) -> JSONValue {
      let login: JSONValue = ["path": "approle", "roleId": "shop", "secretRef": ["name": "login", "key": "id"]]
      return ["server": "http://server:8200", "path": path, "version": version, "auth": ["appRole": login]]
    }
    for name in ["a", "b"] { try cluster.add(.secretStore, name, ["provider": ["vault": provider("secret", "v2")]]) }
    try cluster.add(.secretStore, "other", ["provider": ["vault": provider("other", "v1")]])
    try cluster.add(.secretStore, "db", ["provider": ["vault": provider("db", "v1")]])
    try cluster.add(.dynamicSecretGenerator, "role", ["path": "db/static-creds/app", "provider": provider("db", "v1")])
    try cluster.add(.passwordGenerator, "made", ["length": 12])
    try cluster.add(.dynamicSecretGenerator, "made", ["path": "db/creds/app", "provider": provider("db", "v1")])
    var kinds = DeliveredResource.Kind.all
    for name in ["one", "two"] {
      resources.append(try DeliveredResource(kinds.remove(at: history.below(kinds.count)), name, in: cluster, history))
    }
  }

  func play() throws {
    defer { kill() }
    server.willRevoke = { [self] id in
      for resource in resources {
        let isUsed = resource.value == id || resource.started == id || resource.retiring.contains(id)
        history.require(!isUsed, "2: \(id) was revoked while \(resource.name.name) uses it")
      }
    }
    server.willExpire = { [self] id in
      let isCurrent = resources.contains { $0.value == id }
      history.require(!isCurrent || !history.hasBeenCalm, "1: \(id) ends with its login before it is replaced")
    }
    history.didChangeServer = { [self] isRestore in
      for resource in resources {
        resource.justifiedWrites += 1
        if isRestore { resource.secondsInSync = 0 }
      }
    }
    try history.play(fault: fault, settle: settle, unsettled: unsettled)
    while let resource = resources.first { delete(resource) }
    // The operator deletes the tokens of earlier leaders after ten minutes.
    try history.wait(atMost: 700, settle: settle) {
      if server.now - server.lastRequest < .seconds(40) { return "5: the operator still sends requests" }
      return cluster.objects(.secret).first { $0.name.namespace == "operator" }.map { "5: \($0.name) is kept" }
    }
  }

  // MARK: Starting, killing and running the operator

  private func start() {
    let settings = VaultSecretsSettings(
      operatorNamespace: "operator", digestKey: ContentDigestKey(SecretBytes(copying: Array(repeating: 7, count: 16))))
    let reconcilers: [any Reconciler] = [
      StaticSecretReconciler(settings), DynamicSecretReconciler(settings), PKISecretReconciler(settings),
      ExternalSecretReconciler(StoreSelection(), key: settings.digestKey),
      PushSecretReconciler(StoreSelection(), key: settings.digestKey),
    ]
    var scopes =
      ResourceKind.types(.watched, of: .vso).map { WatchScope($0) } + ExternalSecretsResources.scopes(namespace: nil)
    scopes.append(WatchScope(.secret, selector: OwnerLabels.selector, onlyMetadata: true))
    let (api, http) = (ModelAPIServer(cluster, history.random), ModelConnection(server))
    let account = ObjectName(namespace: "operator", name: "operator")
    let runtime = OperatorRuntime(
      api: api, watches: api, http: http, events: api,
      reconcilers: reconcilers.map { ExclusiveReconciler(PollingReporter($0), Responsibility()) }, scopes: scopes,
      settings: .init(addresses: AddressPolicy(["*"]), account: account), log: LogSink.silent.logger("operator"),
      metrics: MetricsRegistry(), clock: history.clock, calendar: history.calendar, random: history.random,
      background: server.watches.threads.background)
    api.refusesPods = refusesPods
    api.wrote = { [self] in wrote($0, $1) }
    api.died = { (api.isAlive, http.isAlive) = (false, false) }
    _ = try? runtime.start()
    process = (runtime, api, http)
  }

  private func kill() {
    process?.api.disconnect()
    process?.http.isAlive = false
    server.watches.close()
    process = nil
    restartDue = history.second + 1 + history.below(5)
    history.excuse(for: restartDue - history.second)
  }

  private func settle() {
    if process == nil, history.second >= restartDue { start() }
    if let (runtime, api, _) = process {
      (api.failureRate, api.refusesSecrets, api.holdsWatches) = conditions
      runtime.maintain()
      var steps = 0
      while api.isAlive, steps < 100, server.watches.deliver() || api.deliver() || runtime.performDue() { steps += 1 }
      history.require(steps < 100, "4: the operator does not come to rest")
      if !api.isAlive {
        history.note("killed after a write")
        kill()
      }
    }
    for resource in resources { check(resource) }
  }

  // MARK: Checks of the invariants

  private func wrote(_ type: ResourceType, _ object: KubernetesObject) {
    guard let resource = resources.first(where: { $0.name == object.name }) else { return }
    if type == .secret, let value = resource.value {
      history.note("  \(resource.name.name) gets \(value)")
      if [.kv, .unreported].contains(resource.origin), let old = resource.stored, old != value {
        history.require(server.storage.states.contains(old), "2: \(old) exists nowhere else, and is overwritten")
      }
      justifyWrite(of: value, to: resource)
      resource.stored = value
      delivered.insert(value)
      resource.mustHaveSecret = true
      if resource.written ?? value != value { resource.changes += 1 }
      resource.written = value
      if resource.hasWorkload { resource.started = resource.started ?? value }
    } else if type == .deployment {
      history.note("  \(resource.name.name) restarts")
      resource.restarts += 1
      history.require(
        resource.restarts <= resource.changes || history.hasClockJumped,
        "3: \(resource.name.name) restarts without a change")
      resource.retiring += [resource.started].compactMap(\.self)
      resource.started = resource.value ?? resource.written
      resource.rolloutEnd = history.second + 1 + history.below(8)
      resource.podEnd = resource.rolloutEnd + history.below(DeliveredResource.gracePeriod)
    }
  }

  private func justifyWrite(of value: String, to resource: DeliveredResource) {
    resource.lastWrite = history.second
    // The operator takes the time for the age of credentials, so a jump of its clock is an expiry.
    guard let old = resource.written, !history.hasClockJumped else { return }
    if old == value {
      resource.justifiedWrites -= 1
      history.require(resource.justifiedWrites >= 0, "3: \(resource.name.name) is written needlessly")
    } else if resource.origin?.isIssued == true, !server.needsReplacement(old, isRenewed: resource.hasDestination) {
      resource.justifiedReplacements -= 1
      history.require(resource.justifiedReplacements >= 0 || mayLoseStatus, "3: \(old) is replaced needlessly")
    }
  }

  /// The old pod shuts down when the new one is ready, and the status of a Deployment no longer counts it then.
  private func advanceRollout(of resource: DeliveredResource) {
    guard resource.rolloutEnd <= history.second, let workload = cluster.object(.deployment, resource.name) else {
      return
    }
    if resource.podEnd <= history.second {
      resource.retiring = []
      try? cluster.delete(.pod, resource.name)
    } else {
      var pod = KubernetesObject(.pod, resource.name)
      pod.labels = ["app": resource.name.name]
      pod.metadata["deletionTimestamp"] = "2027-01-15T08:00:00Z"
      _ = try? cluster.create(.pod, pod)
    }
    let status: JSONValue = [
      "observedGeneration": .int(workload.generation), "replicas": 1, "updatedReplicas": 1, "availableReplicas": 1,
    ]
    guard workload.status["observedGeneration"] != .int(workload.generation) else { return }
    _ = try? cluster.patch(.deployment, resource.name, ["status": status], subresource: "status")
  }

  private func check(_ resource: DeliveredResource) {
    let name = resource.name.name
    releaseAtTimes(resource)
    advanceRollout(of: resource)
    history.require(!resource.mustHaveSecret || resource.secret != nil, "2: the Secret \(name) is gone")
    guard let origin = resource.origin else {
      let stored = server.storage.secrets[DeliveredResource.pushedPath]?.fields["value"]?.stringValue
      let value = resource.type == .pushSecret ? stored : resource.value
      history.require(resource.generated ?? value == value, "2: the generated value of \(name) is lost")
      resource.generated = value
      return
    }
    let isRight = !resource.isReady || resource.value.map { origin.isCurrent($0, on: server) } == true
    if isRight, resource.isReady, process != nil, history.hasBeenCalm { resource.secondsInSync += 1 }
    history.check(name, isRight: isRight, interval: resource.interval, isReported: origin != .unreported)
  }

  private func releaseAtTimes(_ resource: DeliveredResource) {
    guard cluster.object(resource.type, resource.name)?.condition("Ready")?.reason == SecretOrigin.frozenReason else {
      return
    }
    // A Secret that was written after the snapshot counts as newer, until the operator has seen that it agrees.
    let isLost = resource.stored.map { !server.storage.states.contains($0) } ?? false
    let isUnconfirmed = resource.lastWrite >= history.snapshotSecond ?? .max && resource.secondsInSync <= 25
    history.require(
      history.restoreSecond != nil && (isLost || isUnconfirmed), "3: \(resource.name.name) is held needlessly")
    guard history.below(5) == 0, var secret = resource.secret else { return }
    history.note("\(resource.name.name) is released")
    secret.annotations = secret.annotations.filter { !$0.key.hasPrefix("origin.coffer.dev/") }
    _ = try? cluster.replace(.secret, secret, subresource: "")
    resource.stored = nil
    resource.justifiedWrites += 1
  }

  private func unsettled() -> String? {
    for resource in resources {
      let name = resource.name.name
      guard resource.isReady else {
        return
          "\(name) is not ready: \(cluster.object(resource.type, resource.name)?.condition("Ready")?.message ?? "")"
      }
      if let origin = resource.origin, resource.value.map({ origin.isCurrent($0, on: server) }) != true {
        return "\(name) is wrong"
      }
      if resource.hasWorkload, resource.started != resource.value { return "3: \(name) was not restarted" }
      if cluster.object(resource.type, resource.name)?.condition("Revocation") != nil {
        return "\(name) keeps old ones"
      }
    }
    // Look for leaked leases. Replaced leases may stay until they expire, as may those left by a crash or a restore.
    let current = resources.compactMap(\.value)
    let left = server.storage.leases.first { id, grant in
      let isOld = grant.maximum - server.now < .seconds(server.leaseTTL - 30) && grant.end - server.now > .seconds(30)
      return !current.contains(id) && (isOld && grant.serial.isEmpty || !delivered.contains(id) && !mayLeak)
    }
    return left.map { "the lease \($0.key) has no holder" }
  }

  // MARK: Injection of faults

  private func fault() throws {
    switch history.below(10) {
    case 0..<5:
      let pushed = server.storage.secrets[DeliveredResource.pushedPath]?.fields
      history.serverFault(current: resources.compactMap(\.value))
      // If a restore has changed the pushed password, that is not a loss by the operator: an administrator asked for
      // it.
      if pushed != server.storage.secrets[DeliveredResource.pushedPath]?.fields {
        for resource in resources where resource.type == .pushSecret { resource.generated = nil }
      }
    case 5, 6: clusterFault()
    default: if !resources.isEmpty { try edit(resources[history.below(resources.count)]) }
    }
  }

  /// Deletes a resource together with its workload.
  private func delete(_ resource: DeliveredResource) {
    history.note("\(resource.name.name) is deleted")
    resources.removeAll { $0 === resource }
    for type in [resource.type, .deployment, .pod] { try? cluster.delete(type, resource.name) }
  }

  private func clusterFault() {
    // Inject no fault into the operator or the Kubernetes API until the operator has first filled each Secret that
    // others created. That first write does not count as a change that restarts workloads, so only the resource's
    // status records that it happened.
    if resources.contains(where: { !$0.createsSecret && $0.written == nil }) { return }
    switch history.below(5) {
    case 0:
      history.note("killed")
      kill()
    case 1:
      mayLeak = true
      process?.api.writesLeft = 1 + history.below(3)
    case 2:
      mayLeak = true
      history.disturb("requests fail", grace: 30) {
        conditions.failureRate = 30
      } end: { [self] in
        conditions.failureRate = 0
      }
    case 3:
      history.disturb("Secrets are refused", grace: nil) {
        conditions.refusesSecrets = true
        for id in resources.compactMap(\.value) where !server.isSealed { server.revoke(lease: id) }
      } end: { [self] in
        conditions.refusesSecrets = false
      }
    default:
      history.disturb("watches are late", grace: 1) {
        conditions.holdsWatches = true
      } end: { [self] in
        conditions.holdsWatches = false
      }
    }
  }

  private func edit(_ resource: DeliveredResource) throws {
    let (name, mark) = (resource.name, JSONValue.string(server.unique("mark-")))
    func patch(_ type: ResourceType, _ changes: JSONObject) { _ = try? cluster.patch(type, name, changes) }
    func justify() {
      resource.justifiedWrites += 1
      resource.justifiedReplacements += 1
    }
    func deleteSecret() {
      try? cluster.delete(.secret, name)
      (resource.mustHaveSecret, resource.generated, resource.stored) = (false, nil, nil)
      justify()
      if resource.varies { resource.changes += 1 }
      guard !resource.createsSecret else { return }
      // Create the Secret again without data, as the reinstallation of a Helm chart does.
      _ = try? cluster.create(.secret, KubernetesObject(.secret, name))
      resource.changes += 1
      history.excuse(for: 30)
    }
    if resource.type == .pushSecret {
      history.note("\(name.name) moves to another store")
      return patch(.pushSecret, ["spec": ["secretStoreRefs": [["name": history.below(2) == 0 ? "a" : "b"]]]])
    }
    switch history.below(10) {
    case 0:
      history.note("the Secret \(name.name) is deleted")
      deleteSecret()
    case 1 where resource.secret != nil && resource.secret?["immutable"] == nil:
      history.note("the Secret \(name.name) gets another key")
      patch(.secret, ["data": ["extra": "eA=="]])
      justify()
      resource.changes += 1
    case 2:
      history.note("\(name.name) is annotated")
      patch(resource.type, ["metadata": ["annotations": ["again": mark]]])
      justify()
    case 3:
      history.note("labels change")
      try cluster.patch(.secret, Self.login, ["metadata": ["labels": ["helm.sh/chart": mark]]])
      if resource.hasDestination { patch(resource.type, ["spec": ["destination": ["labels": ["team": mark]]]]) }
      resource.justifiedWrites += 1
    case 4 where resource.secret != nil:
      history.disturb(
        "\(name.name) is immutable", grace: nil, begin: { patch(.secret, ["immutable": true]) }, end: deleteSecret)
    case 5 where resource.hasWorkload:
      history.disturb("\(name.name) is paused", grace: nil) {
        patch(.deployment, ["spec": ["paused": true]])
      } end: {
        patch(.deployment, ["spec": ["paused": .null]])
      }
    case 6 where resource.hasDestination && resource.type != ResourceType.vaultPKISecret:
      history.disturb("\(name.name) has a wrong type", grace: nil) {
        justify()
        patch(resource.type, ["spec": ["destination": ["type": "kubernetes.io/tls"]]])
      } end: {
        patch(resource.type, ["spec": ["destination": ["type": .null]]])
        justify()
      }
    case 7, 8:
      history.note("the connection gets another timeout")
      let timeout = JSONValue.string("\(10 + history.second)s")
      try cluster.patch(.vaultConnection, ObjectName(namespace: "shop", name: "server"), ["spec": ["timeout": timeout]])
    case 9 where history.below(2) == 0: delete(resource)
    default: break
    }
  }
}
