internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import ResourceDefinitions
internal import SecretMemory

/// Writes the Secret of an ExternalSecret, if it is not already as it should be.
struct SecretWriter {
  let resource: ExternalSecret
  let object: KubernetesObject
  let attempt: Attempt
  let resolver: StoreResolver

  var origin: SecretOrigin {
    SecretOrigin(annotation: originAnnotation, of: object, attempt) { resolver.possibleReads(of: resource) }
  }
  private var originAnnotation: String { ExternalSecret.originAnnotation(of: resource.name.name) }
  var name: ObjectName { ObjectName(namespace: resource.name.namespace, name: resource.target.name) }

  /// Whether the Secret is as this resource wrote it. Reads it only after a change by others.
  /// - Parameter wasWritten: there should be a Secret.
  func isIntact(wasWritten: Bool) throws(Interruption) -> Bool {
    if !wasWritten || resource.target.creationPolicy == .none { return true }
    guard let watched = attempt.object(.secret, name) else { return false }
    // Others may edit an orphan until the next refresh. With generators that may never come, so a lost key counts.
    let isOrphan = resource.target.creationPolicy == .orphan
    if isOrphan, !resource.generatesSecrets { return true }
    if attempt.memory.writtenSecret?.isVersion(of: watched) == true { return true }
    guard let live = try attempt.get(.secret, name), live.isIntact || isOrphan && hasAllKeys(live) else { return false }
    attempt.memory.writtenSecret = .init(live)
    return true
  }

  private func hasAllKeys(_ secret: KubernetesObject) -> Bool {
    let data = secret.secretData
    return !data.isEmpty && resource.target.template?.data.keys.allSatisfy { data[$0] != nil } != false
  }

  /// The data that this resource, or an earlier one with its name, has put into its Secret.
  /// - Parameter binding: the Secret of the last sync, which can have another name; empty for none.
  func written(binding: String) throws(Interruption) -> (data: SecretData, record: GenerationRecord?) {
    var live: KubernetesObject?
    if !binding.isEmpty { live = try attempt.get(.secret, ObjectName(namespace: name.namespace, name: binding)) }
    let isBound = live != nil
    if !isBound { live = try attempt.get(.secret, name) }
    guard let live else { return ([:], nil) }
    return (isBound ? live.secretData : ownData(of: live), GenerationRecord(in: live, of: resource))
  }

  private func ownData(of live: KubernetesObject) -> SecretData {
    guard live.annotations[SecretNames.hashAnnotation] != nil else { return [:] }
    guard [.merge, .createOrMerge].contains(resource.target.creationPolicy) else { return live.secretData }
    // The other keys can be placeholders.
    let written = WrittenFields(live, manager: SecretNames.fieldManager(of: resource.name.name))
    return live.secretData.filter { written.data.contains($0.key) }
  }

  /// - Parameter stored: the hash of what has come from stores, if generators have made the rest.
  func write(_ contents: SecretContents, stored: String?) throws(Interruption) -> SecretChange {
    let digest = Self.digest(contents, resource)
    var contents = contents
    if let watched = attempt.object(.secret, name), attempt.memory.writtenSecret == .init(watched, digest: digest) {
      return .keep
    }
    // Most Secrets that the watch does not show are not there, so this needs no request to find out.
    if attempt.object(.secret, name) == nil, case .create = try plan(contents, live: nil) {
      contents.annotations[originAnnotation] = try origin.next(for: nil, isChanged: true, losesValues: false)
      if let written = try create(contents) {
        attempt.memory.writtenSecret = .init(written, digest: digest)
        return .create(written)
      }
    }
    let live = resource.target.creationPolicy == .none ? nil : try attempt.get(.secret, name)
    if let live { try check(live, for: contents) }
    contents.annotations[originAnnotation] = try note(for: contents, live: live, stored: stored)
    let change = try plan(contents, live: live)
    var written: KubernetesObject?
    switch change {
    case .create(let secret): written = try create(secret)
    case .replace(let secret):
      written = try attempt.writeSecret(named(secret), isNew: false)
      attempt.noteChange(of: SecretKeys(changedFrom: live?.secretData ?? [:], to: secret.secretData))
      try attempt.report(ObjectEvent(reason: "Updated", message: "secret updated"))
    case .keep: written = live
    case .ignore, .awaitCreation: break
    }
    attempt.memory.writtenSecret = written.map { .init($0, digest: digest) }
    return change
  }

  private func note(for contents: SecretContents, live: KubernetesObject?, stored: String?) throws(Interruption)
    -> String?
  {
    let before = live?.secretData ?? [:]
    var after = before
    switch try plan(contents, live: live) {
    case .create(let secret), .replace(let secret): after = secret.secretData
    case .keep: break
    case .ignore, .awaitCreation: return nil
    }
    let replacesOnlyLogins =
      stored != nil && live.flatMap { GenerationRecord(in: $0, of: resource) }?.stored == stored
    return try origin.next(
      for: live, isChanged: after != before,
      losesValues: !replacesOnlyLogins && before.contains { after[$0.key] != $0.value })
  }

  private func check(_ live: KubernetesObject, for contents: SecretContents) throws(Interruption) {
    if let rival = SecretClaims.rival(of: object, .externalSecret, for: live, attempt) {
      throw .failed(.adopting, "the Secret \(live.name) belongs to \(rival); choose another target.name")
    }
    // A resource with `immutable` asks for the first data only.
    guard live.isImmutable, !resource.target.isImmutable else { return }
    let data = live.secretData
    if contents.data.contains(where: { data[$0.key] != $0.value }) {
      throw .failed(.writing, "the Secret \(live.name) is immutable; delete it to get the new data")
    }
  }

  private func plan(_ contents: SecretContents, live: KubernetesObject?) throws(Interruption) -> SecretChange {
    try checked { () throws(SyncFailure) in
      // With a template, the resource has written only what that has named.
      try SecretChange.plan(resource, contents, live: live) {
        resource.target.template == nil && TrackingNames.contains($0)
      }
    }
  }

  /// Nil if a Secret that the watch does not show has the name, or if the resource creates none.
  private func create(_ contents: SecretContents) throws(Interruption) -> KubernetesObject? {
    guard case .create(let secret) = try plan(contents, live: nil) else { return nil }
    do throws(Interruption) { return try create(secret) } catch {
      guard case .kubernetes(let failure) = error, failure.isAlreadyExists else { throw error }
      return nil
    }
  }

  private func create(_ secret: KubernetesObject) throws(Interruption) -> KubernetesObject {
    let written = try attempt.writeSecret(named(secret), isNew: true)
    try attempt.report(ObjectEvent(reason: "Created", message: "secret created"))
    return written
  }

  /// Lets the API server record which fields this resource wrote.
  private func named(_ secret: KubernetesObject) -> KubernetesObject {
    var secret = secret
    secret.fieldManager = SecretNames.fieldManager(of: resource.name.name)
    return secret
  }

  /// Deletes the Secret if it belongs to this resource.
  func delete() throws(Interruption) {
    try origin.checkAfterFailure(name)
    try delete(name)
  }

  /// Deletes the Secret that the resource had before `target.name` changed.
  func deleteFormer(_ former: String) throws(Interruption) {
    if former.isEmpty || former == resource.target.name { return }
    try delete(ObjectName(namespace: resource.name.namespace, name: former))
  }

  private func delete(_ name: ObjectName) throws(Interruption) {
    guard let live = try attempt.get(.secret, name), live.owners.contains(where: { $0.text("uid") == resource.uid }),
      try origin.mayDelete(live)
    else { return }
    try attempt.delete(.secret, name, uid: live.uid)
    try attempt.report(ObjectEvent(reason: "Deleted", message: "secret deleted"))
  }

  private static func digest(_ contents: SecretContents, _ resource: ExternalSecret) -> String {
    let target = resource.target
    return DataHash.digest(
      CompoundKey.of([
        DataHash.ofData(contents.data), CompoundKey.of(map: contents.labels), CompoundKey.of(map: contents.annotations),
        contents.type ?? "", CompoundKey.of(contents.finalizers), target.creationPolicy.rawValue,
        String(target.isImmutable),
      ]))
  }
}
