internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import ResourceDefinitions

/// A resource that delivers a Secret, such as a VaultStaticSecret, during one run of its reconciler. This class writes
/// the resource's status and Events.
final class SyncedResource {
  private static let loginReason = "VaultClientConfigError"
  /// The types of all status conditions, in the order in which the status lists them.
  private static let conditionTypes: [String] = [
    "SecretSynced", "Leased", Expiry.conditionType, "LeaseRenewal", RolloutRestart.conditionType,
    Retirement.conditionType, "Healthy",
    "Ready",
  ]

  let type: ResourceType
  /// The Kubernetes object of the resource, including all status updates of this run.
  private(set) var object: KubernetesObject
  let attempt: Attempt
  let settings: VaultSecretsSettings
  let secret: DeliveredSecret
  /// The request with which the resource gets leases or certificates, once the sync has worked it out.
  var issuingRequest: ServerRequest?
  /// The status fields that the resource's CRD requires, with their initial values.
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
    secret = DeliveredSecret(Destination(object).name.name, of: object, type, attempt)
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

  /// Performs a pending rollout restart, which needs no server, and then runs the sync. An error of either is recorded
  /// in the status.
  /// - Parameter failed: returns further status fields to write after an error.
  func sync(
    failed: (Interruption) -> JSONObject = { _ in [:] }, _ body: () throws(Interruption) -> AttemptOutcome
  ) throws(Interruption) -> AttemptOutcome {
    var isWorking = false
    defer { secret.follow(RolloutRestart(self), isWorking: isWorking) { _ in issuingRequest } }
    do throws(Interruption) {
      try RolloutRestart(self).performIfDue()
      let outcome = try body()
      isWorking = outcome.hasSucceeded
      return outcome
    } catch { return try fail(frozenOr(error), status: failed(error)) }
  }

  /// Returns the error to report for a failed sync. A missing secret or field may be one that the server has lost, so
  /// this is the error for a frozen Secret (one that the operator does not overwrite) if the Secret is frozen, and
  /// otherwise the given error.
  private func frozenOr(_ error: Interruption) -> Interruption {
    switch error {
    case .failed(SecretOrigin.frozenReason, _), .kubernetes: return error
    case .server(let failure): guard case .absent = failure else { return error }
    case .failed: break
    }
    let writer = DestinationWriter(self)
    do throws(Interruption) { try writer.origin.checkAfterFailure(writer.destination.name) } catch let other {
      if case .failed(SecretOrigin.frozenReason, _) = other { return other }
    }
    return error
  }

  // MARK: Status

  /// Writes the changed fields and conditions of the resource's status.
  /// - Parameter isDelivery: whether the update records a write of the Secret. Such a record must not be lost, so it is
  ///   written even if the resource was edited meanwhile. Other updates then fail, because they could undo one.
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

  /// Records a successful sync in the status: the Secret is up to date, and the resource is ready.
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

  /// Records a failed sync in the status and as an Event, and returns when to retry.
  private func fail(_ error: Interruption, status: JSONObject) throws(Interruption) -> AttemptOutcome {
    if case .kubernetes(let failure) = error, failure.isConflict { return .outdated }
    // Nothing can be created in a namespace that is being deleted.
    if case .kubernetes(let failure) = error, failure.causes.contains("NamespaceTerminating") {
      return AttemptOutcome(.never)
    }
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
    if case .server(let error) = error { return AttemptOutcome(error) }
    return AttemptOutcome(.retry(message))
  }

  /// Reports a failed login as an Event on the VaultAuth, which never logs in itself and so looks ready. A VaultAuth in
  /// another namespace gets no Event, because other people can read Events there.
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
    case .kubernetes: "SecretSyncError"
    }
  }
}
