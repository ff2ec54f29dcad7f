internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation

/// The sync logic that VaultDynamicSecret and VaultPKISecret share.
///
/// Each request to the server makes another credential, so one is requested only for a reason: the first sync, an edit
/// of the resource, a changed Secret, or the end of the credential. A `DeliveryDigest` in the status records what was
/// requested and delivered, so that edits and changes are also detected after a restart of the operator.
struct CredentialDelivery {
  let resource: SyncedResource
  let writer: DestinationWriter
  private var attempt: Attempt { resource.attempt }
  private var key: ContentDigestKey { resource.settings.digestKey }

  init(_ resource: SyncedResource) {
    self.resource = resource
    writer = DestinationWriter(resource)
  }

  var isFirst: Bool { (resource.status["lastGeneration"]?.int64Value ?? 0) == 0 }
  /// The digest of the last request for a credential and of the data that it wrote to the Secret, from the resource's
  /// status. Nil if the status has none that this operator wrote.
  var stored: DeliveryDigest? { DeliveryDigest(of: resource.object, key) }

  /// Whether another operator has written the Secret last. The Vault Secrets Operator leaves Coffer's digest in the
  /// status of a VaultDynamicSecret, but names its own login, with a dash after the auth method.
  var needsAdoption: Bool {
    !isFirst
      && (stored == nil || resource.status.object("vaultClientMeta").text("cacheKey").utf8.contains(UInt8(ascii: "-")))
  }

  /// Computes the digest of the resource's spec and of a Secret's data.
  /// - Parameter isStaticRole: whether the data is from a static role. If nil, the resource's status decides.
  func digest(_ data: StringMap<[UInt8]>, isStaticRole: Bool? = nil) -> DeliveryDigest {
    DeliveryDigest(stable(data, isStaticRole), spec: resource.spec, shared: shared, key)
  }

  private var shared: String { DeliveryDigest.shared(Transformation.sharedSpecs(of: resource.object, attempt), key) }

  /// Whether a SecretTransformation was edited since the Secret was written.
  var hasNewTransformation: Bool { stored.map { !$0.shared.isEmpty && $0.shared != shared } ?? false }

  private func stable(_ data: StringMap<[UInt8]>, _ isStaticRole: Bool?) -> StringMap<[UInt8]> {
    StableContents.of(data, isStaticRole: isStaticRole ?? (resource.status["staticCredsMetaData"]?.objectValue != nil))
  }

  /// Adopts the data that another operator delivered to the Secret. That operator's digest cannot be verified, so the
  /// Secret counts as intact.
  /// - Parameter login: the one with which this operator checks and revokes the credential from now on. Nil for a
  ///   lease, which stays that of the other operator's login.
  func adopt(
    with login: LoginSettings?, if isRight: (StringMap<[UInt8]>) -> Bool = { _ in true }
  ) throws(Interruption) {
    guard needsAdoption, let data = try writer.liveData(), isRight(data) else { return }
    var status: JSONObject = [:]
    if let login { status["vaultClientMeta"] = ["cacheKey": .string(login.id)] }
    status["secretMAC"] =
      DeliveryDigest(stable(data, nil), spec: resource.isEdited ? nil : resource.spec, shared: shared, key).text
    try resource.update(status)
  }

  /// Returns a reason to request a new credential that follows from the custom resource or its Secret, such as an edit,
  /// without asking the server. If there is none, applies any edit of the resource to the existing Secret, and returns
  /// nil.
  func reasonInCluster() throws(Interruption) -> SyncReason? {
    let isForced = hasNewLabels
    if isFirst { return .initialSync }
    guard var stored else { return .drift }
    if resource.isEdited, !stored.isFor(resource.spec, key) { return .resourceUpdated }
    if isForced { return .forceSync }
    guard try writer.isIntact(stored.data, digest: { digest($0).data }) else { return .drift }
    if hasNewTransformation { return .transformationChanged }
    if stored.shared != shared {
      // Nothing tells which text the Secret was made with, and an upgrade must replace no credential.
      stored.shared = shared
      try resource.update(["secretMAC": stored.text])
    }
    try writer.applyEdit(digest: stored.data)
    return nil
  }

  /// Decides whether the resource needs a new credential. The current one is inspected even if it will be replaced,
  /// because the workload needs it until the replacement has succeeded.
  /// - Returns: the reason for a new credential, or nil if none is needed.
  func reason(inspect: () throws(Interruption) -> SyncReason?) throws(Interruption) -> SyncReason? {
    let reason = try reasonInCluster()
    do throws(Interruption) {
      if !isFirst, let end = try inspect(), [nil, .drift, .transformationChanged].contains(reason) { return end }
    } catch {
      guard reason != nil, case .server = error else { throw error }
    }
    if reason == .drift, RepairLimit(attempt).isReached { throw RepairLimit(attempt).postpone() }
    return reason
  }

  /// Call it when a Secret that somebody had changed is right again.
  func noteRepair(hasNewCredential: Bool) {
    attempt.reportRepairedDrift()
    if hasNewCredential, RolloutRestart(resource).hasTargets { RepairLimit(attempt).count() }
  }

  /// Reads the resource again before a new credential is requested, because the operator's cache can lag, and another
  /// leader can have made the credential already.
  /// - Parameter member: the field of the status that identifies the credential.
  /// - Returns: the outcome with which to end the attempt, or nil if the cached resource is up to date.
  func outcomeIfOutdated(_ member: String) throws(Interruption) -> AttemptOutcome? {
    let object = resource.object
    guard let live = try attempt.get(resource.type, object.name), live.uid == object.uid else {
      return AttemptOutcome(.never)
    }
    let isSame: Bool = [member, "secretMAC"].allSatisfy { live.status[$0] == object.status[$0] }
    return isSame && live.generation == object.generation ? nil : .outdated
  }

  /// Records in the resource's status that a credential was written to its Secret, in one write with the rollout
  /// restart that it needs.
  /// - Parameter hasChanged: whether running pods may have older data, and so need a restart.
  func record(
    _ status: JSONObject, _ conditions: [Condition?], removing removed: String = "", hasChanged: Bool
  ) throws(Interruption) {
    let restart = hasChanged ? try RolloutRestart(resource).announce(status.text("secretMAC")) : nil
    let wasEdited = resource.isEdited
    try resource.succeed(status, conditions + [restart], removing: removed, isDelivery: true)
    attempt.memory.syncedMetadata = labels
    if wasEdited { try writer.deleteFormer() }
  }

  /// Revokes a credential with the operator's token from the login under which it was requested. The ServiceAccount may
  /// be gone, so a new login is tried only if the operator has not logged in since it started.
  func withCurrentLogin(_ revoke: (_ login: String) throws(Interruption) -> Void) throws(Interruption) {
    let login = resource.status.object("vaultClientMeta").text("cacheKey")
    do throws(Interruption) { try revoke(login) } catch {
      guard case .server(.configuration) = error else { throw error }
      let current = try resource.login()
      _ = try attempt.logIn(current, isFollowed: false)
      try revoke(current.id)
    }
  }

  // MARK: Labels and annotations that people change to ask for a new credential

  /// Whether the resource's labels or annotations have changed, which forces a new credential. It stays true until the
  /// status records that the credential was written to the Secret, so that a failed sync is repeated.
  private var hasNewLabels: Bool {
    if attempt.memory.syncedMetadata == nil { attempt.memory.syncedMetadata = labels }
    return attempt.memory.syncedMetadata != labels
  }

  private var labels: String {
    let maps = [resource.object.labels, resource.object.annotations]
    return CompoundKey.of(maps.map { texts in CompoundKey.of(map: texts.filter { ObjectChange.asksForValue($0.key) }) })
  }
}
