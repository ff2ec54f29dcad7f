internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import ResourceDefinitions

/// Writes the Secret of a resource. It changes a Secret only if that is necessary.
struct DestinationWriter {
  /// An annotation for Secrets that teams create before the first sync.
  private static let placeholder = "coffer.dev/placeholder"
  /// Of a Secret that no watch shows.
  private static let checkInterval: TimeSpan = .seconds(30)

  enum Change {
    case none
    case created
    /// The data is different now.
    case data
    /// Only labels or annotations changed.
    case metadata
  }

  let destination: Destination
  private let resource: SyncedResource
  private var type: ResourceType { resource.type }
  private var owner: KubernetesObject { resource.object }
  private var attempt: Attempt { resource.attempt }
  var origin: SecretOrigin {
    SecretOrigin(annotation: VaultResources.originAnnotation, of: owner, attempt) { () throws(Interruption) in
      type == .vaultStaticSecret ? [StaticSecretReconciler.request(resource.spec, try resource.login())] : []
    }
  }

  init(_ resource: SyncedResource) {
    self.resource = resource
    destination = Destination(resource.object)
  }

  /// The Secret as the watch knows it: only its metadata, and only if it belongs to this resource.
  private var watched: KubernetesObject? {
    attempt.object(.secret, destination.name).flatMap { OwnerLabels.isOwned($0, by: owner) ? $0 : nil }
  }

  /// Whether this resource, or one that no longer exists, has written the Secret, whatever its status says.
  var isOwned: Bool { watched != nil || attempt.object(.secret, destination.name).map(isOrphan) == true }

  /// A restore of the cluster gives resources new uids, and drops the owner references of their Secrets. So does a
  /// deletion with `--cascade=orphan`.
  private func isOrphan(_ secret: KubernetesObject) -> Bool {
    destination.isCreated && OwnerLabels.isOwned(secret) && secret.owners.isEmpty && labelledOwner(of: secret) == nil
  }

  private func labelledOwner(of secret: KubernetesObject) -> KubernetesObject? {
    ResourceKind.types(.writesSecret, of: .vso).flatMap { attempt.objects($0, namespace: secret.name.namespace) }
      .first { $0.uid == secret.labels[OwnerLabels.uid] }
  }

  /// The data of the Secret as it is now; nil if it has none or does not exist.
  func liveData() throws(Interruption) -> StringMap<[UInt8]>? {
    guard let live = try attempt.get(.secret, destination.name) else { return nil }
    let data = live.decodedData
    return data.isEmpty ? nil : data
  }

  /// Whether the Secret exists with the data that the status tells. Others may change its labels and annotations.
  ///
  /// Reads a watched Secret only if somebody changed it, or if this operator has not seen it yet.
  /// - Parameters:
  ///   - known: the digest in the status.
  ///   - digest: identifies the data of the Secret.
  func isIntact(_ known: String, digest: (StringMap<[UInt8]>) -> String) throws(Interruption) -> Bool {
    if let watched, attempt.memory.intactSecret == .init(watched, digest: known) { return true }
    guard let live = try attempt.get(.secret, destination.name), digest(live.decodedData) == known else {
      return false
    }
    remember(live, digest: known)
    return true
  }

  private func remember(_ secret: KubernetesObject, digest: String) {
    attempt.memory.intactSecret = .init(secret, digest: digest)
    guard !OwnerLabels.isOwned(secret, by: owner) else { return }
    let interval = resource.spec.duration("refreshAfter").flatMap { $0 > .zero ? $0 : nil } ?? .hours(1)
    attempt.lookAgain(after: attempt.within(min(interval, Self.checkInterval)))
  }

  /// Throws if the Secret cannot get other data. Call it before a server creates something for the Secret.
  /// - Returns: its data; nil if it has none or does not exist.
  func check() throws(Interruption) -> StringMap<[UInt8]>? {
    try Self.checkType(destination.type)
    guard let live = try attempt.get(.secret, destination.name) else {
      if destination.isCreated { return nil }
      throw missing
    }
    try check(live)
    try checkMutable(live)
    let data = live.decodedData
    return data.isEmpty ? nil : data
  }

  private func check(_ live: KubernetesObject) throws(Interruption) {
    try Self.checkType(live["type"]?.stringValue ?? "")
    if let rival = SecretClaims.rival(of: owner, type, for: live, attempt) {
      throw .failed(reason: "SecretSyncError", "the Secret \(live.name) belongs to \(rival)")
    }
    if destination.isCreated, live.labels[OwnerLabels.uid] != owner.uid { try checkTakeover(live) }
  }

  private func checkMutable(_ live: KubernetesObject) throws(Interruption) {
    guard live["immutable"] == true else { return }
    throw .failed(reason: "SecretSyncError", "the Secret \(live.name) is immutable; delete it to get the new data")
  }

  private static func checkType(_ type: String) throws(Interruption) {
    if let refusal = ClusterCredentials.refusal(ofType: type) { throw .failed(reason: "SecretSyncError", refusal) }
  }

  private var missing: Interruption {
    .failed(
      reason: "SecretSyncError",
      "the Secret \(destination.name) does not exist; create it, or set destination.create")
  }

  /// - Parameters:
  ///   - digest: identifies the data in the status.
  ///   - rendering: the record of `StableRendering`, if the data needs one.
  ///   - beforeChange: runs with the data of an existing Secret, before it gets other data.
  func write(
    _ data: StringMap<[UInt8]>, digest: String, rendering: String? = nil,
    beforeChange: (StringMap<[UInt8]>) throws(Interruption) -> Void = { _ in }
  ) throws(Interruption) -> Change {
    let desired = CompoundKey.of([
      resource.settings.digestKey.digest(data), destination.type, CompoundKey.of(map: destination.labels),
      CompoundKey.of(map: destination.annotations), rendering ?? "",
    ])
    if let watched, attempt.memory.writtenSecret == .init(watched, digest: desired) {
      try origin.confirm(destination.name)
      return .none
    }
    let (secret, change) = try write(data, rendering, beforeChange)
    attempt.memory.writtenSecret = .init(secret, digest: desired)
    remember(secret, digest: digest)
    return change
  }

  private func write(
    _ data: StringMap<[UInt8]>, _ rendering: String?, _ beforeChange: (StringMap<[UInt8]>) throws(Interruption) -> Void
  ) throws(Interruption) -> (KubernetesObject, Change) {
    try Self.checkType(destination.type)
    var fresh = secret(KubernetesObject(.secret, destination.name), data)
    fresh.annotations[VaultResources.renderingAnnotation] = rendering
    func create() throws(Interruption) -> (KubernetesObject, Change) {
      fresh.annotations[VaultResources.originAnnotation] = try origin.next(
        for: nil, isChanged: true, losesValues: false)
      return (try attempt.writeSecret(fresh, isNew: true), .created)
    }
    // The watch shows Secrets of resources only, so another one can have the name.
    if destination.isCreated, attempt.object(.secret, destination.name) == nil {
      do throws(Interruption) { return try create() } catch {
        guard case .kubernetes(let failure) = error, failure.isAlreadyExists else { throw error }
      }
    }
    guard let live = try attempt.get(.secret, destination.name) else {
      guard destination.isCreated else { throw missing }
      return try create()
    }
    try check(live)
    var new = destination.isCreated ? secret(live, data) : filled(live, data)
    let hasSameData = (live["data"] ?? [:]) == (new["data"] ?? [:])
    let liveData = live.decodedData
    let before = StableContents.of(liveData)
    let after = StableContents.of(data)
    // A new version with equal values keeps the note. A later state would be lost in a restore that loses no value.
    let note = try origin.next(
      for: live, isChanged: before != after, losesValues: before.contains { after[$0.key] != $0.value })
    new.annotations[VaultResources.originAnnotation] = note
    new.annotations[VaultResources.renderingAnnotation] = rendering
    fresh.annotations[VaultResources.originAnnotation] = note
    if hasSameData && hasExpectedMetadata(live, new) {
      var noted = live
      noted.annotations[VaultResources.originAnnotation] = note
      noted.annotations[VaultResources.renderingAnnotation] = rendering
      guard noted.annotations != live.annotations else { return (live, .none) }
      return (try attempt.writeSecret(noted, isNew: false), .none)
    }
    if !hasSameData {
      try checkMutable(live)
      try beforeChange(liveData)
    }
    let hasSameType = live["type"] == new["type"]
    let written = try hasSameType ? attempt.writeSecret(new, isNew: false) : recreate(live, as: fresh)
    attempt.noteChange(of: StableContents.changedKeys(from: liveData, to: data))
    return (written, hasSameData && hasSameType ? .metadata : .data)
  }

  // MARK: Secrets of the resource

  /// The type of a Secret cannot change. The old one goes only if the API server accepts the new one.
  private func recreate(_ live: KubernetesObject, as new: KubernetesObject) throws(Interruption) -> KubernetesObject {
    var trial = new
    trial.isDryRun = true
    do throws(Interruption) { _ = try attempt.create(.secret, trial) } catch {
      // The name is checked last.
      guard case .kubernetes(let failure) = error, failure.isAlreadyExists else { throw error }
    }
    try attempt.delete(.secret, live.name, uid: live.uid, resourceVersion: live.resourceVersion)
    do throws(Interruption) { return try attempt.writeSecret(new, isNew: true) } catch {
      var old = live
      for name in ["uid", "resourceVersion", "creationTimestamp", "managedFields"] { old.metadata[name] = nil }
      _ = try? attempt.create(.secret, old)
      throw error
    }
  }

  private func secret(_ base: KubernetesObject, _ data: StringMap<[UInt8]>) -> KubernetesObject {
    var secret = base
    secret.labels = destination.labels
    secret.annotations = destination.annotations
    secret.metadata["ownerReferences"] = [
      [
        "apiVersion": .string(type.apiVersion), "kind": .string(type.kind), "name": .string(owner.name.name),
        "uid": .string(owner.uid),
      ]
    ]
    secret["type"] = .string(destination.type)
    secret["data"] = Self.encoded(data)
    return secret
  }

  /// Labels and annotations of others stay until the next change of the data or of the resource.
  private func hasExpectedMetadata(_ live: KubernetesObject, _ new: KubernetesObject) -> Bool {
    if !destination.isCreated { return true }
    guard OwnerLabels.isOwned(live, by: owner), live["type"] == new["type"] else { return false }
    return !resource.isEdited || (live.labels == new.labels && live.annotations == new.annotations)
  }

  private func checkTakeover(_ live: KubernetesObject) throws(Interruption) {
    if isOrphan(live) { return }
    if OwnerLabels.isOwned(live) {
      let other =
        labelledOwner(of: live).map { "\($0.kind) \($0.name.name)" }
        ?? live.owners.map { "\($0.text("kind")) \($0.text("name"))" }.joined(separator: ", ")
      throw .failed(
        reason: "SecretSyncError", "the Secret \(live.name) belongs to \(other); choose another destination.name")
    }
    if destination.overwrites || live.annotations[Self.placeholder] == "true" { return }
    throw .failed(
      reason: "SecretSyncError",
      """
      the Secret \(live.name) exists and was not created for this resource; set destination.overwrite, or annotate the \
      Secret with \(Self.placeholder)=true
      """)
  }

  // MARK: Secrets of others

  private func filled(_ live: KubernetesObject, _ data: StringMap<[UInt8]>) -> KubernetesObject {
    var new = live
    new["data"] = Self.encoded(data)
    return new
  }

  private static func encoded(_ data: StringMap<[UInt8]>) -> JSONValue {
    .object(JSONObject(data.sorted { $0.key < $1.key }.map { ($0.key, JSONValue.string(Base64.encode($0.value))) }))
  }

  /// After an edit that needs no new data: labels and annotations.
  func applyEdit(digest: String) throws(Interruption) {
    guard resource.isEdited, let live = try attempt.get(.secret, destination.name) else { return }
    let data = live.decodedData
    if data.isEmpty { return }
    _ = try write(data, digest: digest, rendering: live.annotations[VaultResources.renderingAnnotation])
  }

  // MARK: Cleaning up

  /// Deletes Secrets of this resource with other names, which it had before `destination.name` changed.
  func deleteFormer() throws(Interruption) {
    for secret in attempt.objects(.secret, namespace: owner.name.namespace)
    where secret.name != destination.name && OwnerLabels.isOwned(secret, by: owner) {
      guard let live = try attempt.get(.secret, secret.name), try origin.mayDelete(live) else { continue }
      try attempt.delete(.secret, secret.name, uid: secret.uid)
    }
  }
}
