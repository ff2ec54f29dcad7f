internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import ResourceDefinitions

/// Notices that another operator syncs a resource, too, even one without a pod here. Each would undo the other's
/// writes and restart the workloads, so Coffer leaves the resource to it until the next take-over.
struct ForeignWrites {
  static let reason: String = "OtherOperator"

  private let object: KubernetesObject
  private let type: ResourceType
  private let family: ResourceFamily
  private let attempt: Attempt

  /// Nil for objects that write no secret.
  /// - Parameter round: changes with each take-over.
  init?(_ object: KubernetesObject, _ type: ResourceType, round: Int, _ attempt: Attempt) {
    guard let family = type.family, type.deliversSecrets, !object.isBeingDeleted else { return nil }
    self.object = object
    self.type = type
    self.family = family
    self.attempt = attempt
    if attempt.memory.writes?.uid == object.uid, attempt.memory.writes?.round == round { return }
    attempt.memory.writes = .init(uid: object.uid, round: round, since: Timestamp(seconds: attempt.now.seconds))
  }

  /// The fields of the status that an operator changes when it syncs the resource after another one.
  static func bookkeeping(of family: ResourceFamily) -> [[String]] {
    family == .vso
      ? [["status", "secretMAC"], ["status", "vaultClientMeta", "cacheKey"]] : [["status", "refreshTime"]]
  }

  /// The name of another operator that has synced the resource since Coffer began to; nil if there is none.
  func otherWriter() throws(Interruption) -> String? {
    var writer = attempt.memory.writes?.otherWriter
    if writer == nil { writer = try writerOfStatus() }
    if writer == nil { writer = try writerOfSecret() }
    attempt.memory.writes?.otherWriter = writer
    return writer
  }

  /// Reports another writer, and returns the outcome of the attempt. Nil if there is none.
  func standBack() throws(Interruption) -> AttemptOutcome? {
    guard let writer = try otherWriter() else { return nil }
    let message =
      "another operator (\(writer)) writes this resource, so Coffer has stopped: "
      + "stop that one, and run `coffer kubernetes take-over \(family.rawValue)`"
    try attempt.report(ObjectEvent(isWarning: true, reason: Self.reason, message: message))
    // Coffer cannot tell whether the other one still runs, so the resource must not look ready.
    if object.condition("Ready")?.reason != Self.reason {
      let others = (object.status["conditions"]?.arrayValue ?? []).filter { $0["type"] != "Ready" }
      let ready = object.conditionList([Condition("Ready", false, reason: Self.reason, message)], now: attempt.now)
      try attempt.updateStatus(type, object, ["conditions": .array(others + (ready.arrayValue ?? []))])
    }
    return AttemptOutcome(.retry(message))
  }

  /// Remembers the resource and its Secret as this attempt leaves them, so that only other changes cost a request.
  func noteOwnWrites() {
    let latest = attempt.written[ObjectKey(type, object.name)] ?? object
    attempt.memory.writes?.bookkeeping = Self.bookkeeping(of: family).map { Self.value(at: $0, of: latest) }
    guard let name = secretName else { return }
    let secret = attempt.written[ObjectKey(.secret, name)] ?? attempt.object(.secret, name)
    attempt.memory.writes?.secretVersion = secret?.resourceVersion
  }

  private func writerOfStatus() throws(Interruption) -> String? {
    let changed = zip(Self.bookkeeping(of: family), attempt.memory.writes?.bookkeeping ?? [])
      .filter { path, known in known != Self.value(at: path, of: object) }.map(\.0)
    guard !changed.isEmpty, let live = try attempt.get(type, object.name) else { return nil }
    return live.fieldManagers.first { manager in family.isOperator(manager) && changed.contains(where: manager.manages)
    }?.name
  }

  /// The Vault Secrets Operator writes the Secret before the status. Coffer would take that for drift, and repair it.
  private func writerOfSecret() throws(Interruption) -> String? {
    guard let name = secretName, let known = attempt.memory.writes?.secretVersion,
      let watched = attempt.object(.secret, name),
      watched.resourceVersion != known, let since = attempt.memory.writes?.since
    else { return nil }
    return try attempt.get(.secret, name)?.fieldManagers.first { manager in
      family.isOperator(manager) && manager.manages(["data"]) && manager.time.map { $0 >= since } == true
    }?.name
  }

  /// Nil for the External Secrets Operator, under whose name Coffer writes Secrets, too.
  private var secretName: ObjectName? {
    object.spec["destination"]?["name"]?.stringValue.map { ObjectName(namespace: object.name.namespace, name: $0) }
  }

  private static func value(at path: [String], of object: KubernetesObject) -> String {
    path.reduce(JSONValue.object(object.json)) { $0[$1] ?? .null }.stringValue ?? ""
  }
}
