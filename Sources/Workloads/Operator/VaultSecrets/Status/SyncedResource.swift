internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import ResourceDefinitions

/// A resource that delivers a Secret, in one run of its reconciler. Writes its status and its Events.
final class SyncedResource {
  private static let loginReason = "VaultClientConfigError"
  /// All conditions, in their order.
  private static let conditionTypes: [String] = [
    "SecretSynced", "Leased", "LeaseRenewal", RolloutRestart.conditionType, Retirement.conditionType, "Healthy",
    "Ready",
  ]

  let type: ResourceType
  /// With all writes of this run.
  private(set) var object: KubernetesObject
  let attempt: Attempt
  let settings: VaultSecretsSettings
  /// Members that the definition of the resource requires, with their first values.
  private let required: JSONObject

  init(
    _ type: ResourceType, _ object: KubernetesObject, _ attempt: Attempt, _ settings: VaultSecretsSettings,
    required: JSONObject = ["lastGeneration": 0]
  ) {
    self.type = type
    self.object = object
    self.attempt = attempt
    self.settings = settings
    self.required = required
  }

  var spec: JSONObject { object.spec }
  var status: JSONObject { object.status }
  /// Whether the resource was edited since the last successful sync.
  var isEdited: Bool { status["lastGeneration"]?.int64Value != object.generation }

  func login() throws(Interruption) -> LoginSettings {
    try LoginResolver(settings: settings, attempt: attempt).login(spec.text("vaultAuthRef"), for: object.name)
  }

  func transformation() throws(Interruption) -> Transformation {
    try Transformation(
      spec.object("destination").object("transformation"), of: object.name, excludesRaw: settings.excludesRaw,
      attempt: attempt)
  }

  /// Makes a restart that is owed, which depends on no server, and then syncs. Records an error of either.
  /// - Parameter failed: further members of the status after an error.
  func sync(
    failed: (Interruption) -> JSONObject = { _ in [:] }, _ body: () throws(Interruption) -> Outcome
  ) throws(Interruption) -> Outcome {
    do throws(Interruption) {
      try RolloutRestart(self).performIfDue()
      return try body()
    } catch { return try fail(try frozenOr(error), status: failed(error)) }
  }

  /// A secret or field that the server lacks can be one that it has lost.
  private func frozenOr(_ error: Interruption) throws(Interruption) -> Interruption {
    switch error {
    case .failed(SecretOrigin.frozenReason, _), .suspended, .kubernetes: return error
    case .server(let failure): guard case .absent = failure else { return error }
    case .failed: break
    }
    let writer = DestinationWriter(self)
    do throws(Interruption) { try writer.origin.checkAfterFailure(writer.destination.name) } catch let other {
      if case .suspended = other { throw other }
      if case .failed(SecretOrigin.frozenReason, _) = other { return other }
    }
    return error
  }

  // MARK: Status

  /// Writes the members and conditions that have changed.
  /// - Parameter isDelivery: it records a write of the Secret, which must not be lost because of an edit in between.
  ///   Other writes fail if the resource is outdated, because they would take back such a record.
  func update(
    _ status: JSONObject = [:], _ changed: [Condition?] = [], removing removed: String = "", isDelivery: Bool = false
  ) throws(Interruption) {
    var complete = status
    for member in required.members where complete[member.name] == nil && object.status[member.name] == nil {
      complete[member.name] = member.value
    }
    if !changed.isEmpty || !removed.isEmpty {
      let conditions = Self.conditionTypes.filter { $0 != removed }.compactMap { type in
        changed.compactMap(\.self).first { $0.type == type } ?? object.condition(type)
      }
      complete["conditions"] = object.conditionList(conditions, now: attempt.now)
    }
    object = try attempt.updateStatus(type, object, complete, ifUnchanged: !isDelivery)
  }

  /// Records a sync after which the Secret is right.
  func succeed(
    _ status: JSONObject = [:], _ changed: [Condition?] = [], removing removed: String = "", isDelivery: Bool = false
  ) throws(Interruption) {
    var status = status
    status["lastGeneration"] = .int(object.generation)
    let ready: [Condition?] = [
      Condition("SecretSynced", true, reason: "Synced", "Secret synced"),
      Condition("Healthy", true, reason: "Healthy", "\(type.kind) is healthy"),
      Condition("Ready", true, reason: "Ready", "\(type.kind) is ready"),
    ]
    try update(status, ready + changed, removing: removed, isDelivery: isDelivery)
  }

  /// Records the error and returns when to try again. Passes on a suspended attempt.
  private func fail(_ error: Interruption, status: JSONObject) throws(Interruption) -> Outcome {
    if case .suspended = error { throw error }
    // The object changed since it was read. Its new version is already on its way.
    if case .kubernetes(let failure) = error, failure.isConflict { return Outcome(.after(.seconds(1))) }
    // Nothing can be created in a namespace that is being deleted.
    if case .kubernetes(let failure) = error, failure.causes.contains("NamespaceTerminating") { return Outcome(.never) }
    let message = error.description
    try attempt.report(ObjectEvent(isWarning: true, reason: Self.reason(error), message: message))
    if Self.reason(error) == Self.loginReason { try reportAtAuth(message) }
    let reason = Self.reason(error) == SecretOrigin.frozenReason ? SecretOrigin.frozenReason : "Ready"
    let conditions: [Condition] = [
      Condition("SecretSynced", false, reason: "Synced", message),
      Condition("Healthy", false, reason: "Unhealthy", message), Condition("Ready", false, reason: reason, message),
    ]
    do throws(Interruption) { try update(status, conditions) } catch {
      guard case .kubernetes(let failure) = error, failure.isConflict else { throw error }
      attempt.lookAgain(after: .seconds(1))
    }
    if case .server(let error) = error { return Outcome(error) }
    return Outcome(.retry(message))
  }

  /// A VaultAuth does not log in, so it is ready although no login works. One of another namespace has other readers.
  private func reportAtAuth(_ message: String) throws(Interruption) {
    let name = ObjectName(reference: object.spec.text("vaultAuthRef"), namespace: object.name.namespace)
    guard name.namespace == object.name.namespace, let auth = attempt.object(.vaultAuth, name),
      auth.status["valid"] != false
    else { return }
    try attempt.report(
      ObjectEvent(isWarning: true, reason: Self.loginReason, message: "its resources cannot log in: \(message)"),
      at: auth)
  }

  private static func reason(_ error: Interruption) -> String {
    switch error {
    case .failed(let reason, _): reason
    case .server(.configuration), .server(.login): loginReason
    case .server: "VaultClientError"
    case .kubernetes, .suspended: "SecretSyncError"
    }
  }
}
