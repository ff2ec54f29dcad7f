internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation

/// What VaultDynamicSecret and VaultPKISecret have in common: each request makes another credential, so they ask for
/// one only with a reason.
struct CredentialDelivery {
  /// The reason if the Secret was edited or deleted.
  static let drift: String = "SecretDataDrift"

  let resource: SyncedResource
  let writer: DestinationWriter
  private var attempt: Attempt { resource.attempt }
  private var key: ContentDigestKey { resource.settings.digestKey }

  init(_ resource: SyncedResource) {
    self.resource = resource
    writer = DestinationWriter(resource)
  }

  var isFirst: Bool { (resource.status["lastGeneration"]?.int64Value ?? 0) == 0 }
  /// Nil if the status has none of this operator.
  var stored: DeliveryDigest? { DeliveryDigest(of: resource.object, key) }

  /// - Parameter isStaticRole: nil for what the status says.
  func digest(_ data: StringMap<[UInt8]>, isStaticRole: Bool? = nil) -> DeliveryDigest {
    DeliveryDigest(stable(data, isStaticRole), spec: resource.spec, key)
  }

  private func stable(_ data: StringMap<[UInt8]>, _ isStaticRole: Bool?) -> StringMap<[UInt8]> {
    StableContents.of(data, isStaticRole: isStaticRole ?? (resource.status["staticCredsMetaData"]?.objectValue != nil))
  }

  /// Keeps the data that another operator delivered. Its digest cannot be verified, so the Secret counts as intact.
  func adopt(_ more: JSONObject = [:], if isRight: (StringMap<[UInt8]>) -> Bool = { _ in true }) throws(Interruption) {
    guard !isFirst, stored == nil, let data = try writer.liveData(), isRight(data) else { return }
    var status = more
    status["secretMAC"] = DeliveryDigest(stable(data, nil), spec: resource.isEdited ? nil : resource.spec, key).text
    try resource.update(status)
  }

  /// Why the Secret needs new data, whatever the state of its credential is. Otherwise an edit is applied.
  func reasonInCluster() throws(Interruption) -> String? {
    let isForced = hasNewLabels
    if isFirst { return "InitialSync" }
    guard let stored else { return Self.drift }
    if resource.isEdited, !stored.isFor(resource.spec, key) { return "ResourceUpdated" }
    if isForced { return "ForceSync" }
    guard try writer.isIntact(stored.data, digest: { digest($0).data }) else { return Self.drift }
    try writer.applyEdit(digest: stored.data)
    return nil
  }

  /// Looks at the credential also if it is to be replaced: the workload needs it until that has worked.
  /// - Returns: the reason for a new one, if there is any.
  func reason(inspect: () throws(Interruption) -> String?) throws(Interruption) -> String? {
    let reason = try reasonInCluster()
    do throws(Interruption) {
      let end = try isFirst ? nil : inspect()
      return reason == nil || reason == Self.drift ? end ?? reason : reason
    } catch {
      guard reason != nil, case .server = error else { throw error }
      return reason
    }
  }

  /// The watch can be late, and another leader can have made the credential already.
  /// - Parameter member: of the status, which names the credential.
  /// - Returns: nil if the resource is as this attempt knows it.
  func outcomeIfOutdated(_ member: String) throws(Interruption) -> Outcome? {
    let object = resource.object
    guard let live = try attempt.get(resource.type, object.name), live.uid == object.uid else { return Outcome(.never) }
    let isSame: Bool = [member, "secretMAC"].allSatisfy { live.status[$0] == object.status[$0] }
    return isSame && live.generation == object.generation ? nil : Outcome(.after(.seconds(1)))
  }

  /// Records new data in the status, together with the restart that it needs.
  /// - Parameter hasChanged: pods can have other data.
  func record(
    _ status: JSONObject, _ conditions: [Condition?], removing removed: String = "", hasChanged: Bool
  ) throws(Interruption) {
    let restart = hasChanged ? try RolloutRestart(resource).announce() : nil
    let wasEdited = resource.isEdited
    try resource.succeed(status, conditions + [restart], removing: removed, isDelivery: true)
    attempt.memory["metadata"] = labels
    if wasEdited { try writer.deleteFormer() }
  }

  /// Runs a revocation with the login that has made the credential. The account may be gone, so it logs in only if the
  /// operator has not done so since its start.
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

  /// Stays true until `record`, so that a sync that fails is repeated.
  private var hasNewLabels: Bool {
    if attempt.memory["metadata"] == nil { attempt.memory["metadata"] = labels }
    return attempt.memory["metadata"] != labels
  }

  private var labels: String {
    let maps = [resource.object.labels, resource.object.annotations]
    return CompoundKey.of(maps.map { texts in CompoundKey.of(map: texts.filter { !ObjectChange.isIgnored($0.key) }) })
  }
}
