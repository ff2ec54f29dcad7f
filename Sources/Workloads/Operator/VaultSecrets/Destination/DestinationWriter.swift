internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation

/// Writes the Secret of a resource. It changes a Secret only if that is necessary.
struct DestinationWriter {
  /// An annotation for Secrets that teams create before the first sync.
  private static let placeholder = "coffer.dev/placeholder"
  private static let memoryKey = "destination"

  enum Change {
    case none
    case created
    /// The data is different now.
    case data
    /// Only labels or annotations changed.
    case metadata
  }

  let type: ResourceType
  let owner: KubernetesObject
  let destination: Destination
  let attempt: Attempt

  init(_ type: ResourceType, _ owner: KubernetesObject, _ attempt: Attempt) {
    self.type = type
    self.owner = owner
    self.attempt = attempt
    destination = Destination(owner)
  }

  /// The Secret as the watch knows it: only its metadata, and only if it belongs to a resource.
  var watched: KubernetesObject? { attempt.object(.secret, destination.name) }

  /// The data of the Secret as it is now; nil if it has none or does not exist.
  func liveData() throws(Interruption) -> StringMap<[UInt8]>? {
    guard let live = try attempt.get(.secret, destination.name) else { return nil }
    let data = Self.decoded(live)
    return data.isEmpty ? nil : data
  }

  /// Whether the Secret exists with the data that the status tells. Others may change its labels and annotations.
  ///
  /// Reads the Secret only if somebody changed it, or if this operator has not seen it yet.
  /// - Parameters:
  ///   - known: the digest in the status. Empty if another operator left none.
  ///   - digest: identifies the data of the Secret.
  func isIntact(_ known: String, digest: (StringMap<[UInt8]>) -> String) throws(Interruption) -> Bool {
    guard let watched else { return false }
    if known.isEmpty { return true }
    let start = CompoundKey.of([known])
    if attempt.memory[Self.memoryKey]?.hasPrefix(Self.memory(watched, start)) == true { return true }
    guard let live = try attempt.get(.secret, destination.name), digest(Self.decoded(live)) == known else {
      return false
    }
    attempt.memory[Self.memoryKey] = Self.memory(live, start)
    return true
  }

  /// Throws if the Secret cannot be written. Call it before a server creates something for the Secret.
  func check() throws(Interruption) {
    try Self.checkType(destination.type)
    if let watched, OwnerLabels.isOwned(watched, by: owner) { return }
    if let live = try attempt.get(.secret, destination.name) {
      try check(live)
    } else if !destination.isCreated {
      throw missing
    }
  }

  private func check(_ live: KubernetesObject) throws(Interruption) {
    try Self.checkType(live["type"]?.stringValue ?? "")
    if destination.isCreated, !OwnerLabels.isOwned(live, by: owner) { try checkTakeover(live) }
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
  ///   - digest: identifies the data.
  ///   - beforeChange: runs before an existing Secret gets other data.
  func write(
    _ data: StringMap<[UInt8]>, digest: String, beforeChange: () throws(Interruption) -> Void = {}
  ) throws(Interruption) -> Change {
    let desired = CompoundKey.of([
      digest, destination.type, CompoundKey.of(map: destination.labels), CompoundKey.of(map: destination.annotations),
    ])
    if let watched, attempt.memory[Self.memoryKey] == Self.memory(watched, desired) { return .none }
    let (secret, change) = try write(data, beforeChange)
    attempt.memory[Self.memoryKey] = Self.memory(secret, desired)
    return change
  }

  private static func memory(_ secret: KubernetesObject, _ desired: String) -> String {
    CompoundKey.of([secret.uid, secret.resourceVersion]) + desired
  }

  private func write(
    _ data: StringMap<[UInt8]>, _ beforeChange: () throws(Interruption) -> Void
  ) throws(Interruption) -> (KubernetesObject, Change) {
    try Self.checkType(destination.type)
    // The watch shows Secrets of resources only, so another one can have the name.
    if destination.isCreated, watched == nil {
      do throws(Interruption) { return (try create(data), .created) } catch {
        guard case .kubernetes(let failure) = error, failure.isAlreadyExists else { throw error }
      }
    }
    guard let live = try attempt.get(.secret, destination.name) else {
      guard destination.isCreated else { throw missing }
      return (try create(data), .created)
    }
    try check(live)
    let new = destination.isCreated ? secret(live, data) : filled(live, data)
    let hasSameData = (live["data"] ?? [:]) == (new["data"] ?? [:])
    if hasSameData && hasExpectedMetadata(live, new) { return (live, .none) }
    if !hasSameData { try beforeChange() }
    if live["type"] != new["type"] {
      // The type of a Secret cannot change.
      try attempt.delete(.secret, live.name, uid: live.uid)
      return (try create(data), .data)
    }
    return (try attempt.replace(.secret, new), hasSameData ? .metadata : .data)
  }

  // MARK: Secrets of the resource

  private func create(_ data: StringMap<[UInt8]>) throws(Interruption) -> KubernetesObject {
    try attempt.create(.secret, secret(KubernetesObject(.secret, destination.name), data))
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
    return isUnchanged || (live.labels == new.labels && live.annotations == new.annotations)
  }

  /// Whether the resource was not edited since the last successful sync.
  private var isUnchanged: Bool { owner.status["lastGeneration"]?.int64Value == owner.generation }

  private func checkTakeover(_ live: KubernetesObject) throws(Interruption) {
    if OwnerLabels.isOwned(live) {
      let other = live.owners.first
      throw .failed(
        reason: "SecretSyncError",
        "the Secret \(live.name) belongs to \(other?.text("kind") ?? "another resource") \(other?.text("name") ?? "")")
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

  private static func decoded(_ secret: KubernetesObject) -> StringMap<[UInt8]> {
    let members = secret["data"]?.objectValue?.members ?? []
    return StringMap(
      members.map { ($0.name, $0.value.stringValue.flatMap { try? Base64.decode($0) } ?? []) },
      uniquingKeysWith: { $1 })
  }

  private static func encoded(_ data: StringMap<[UInt8]>) -> JSONValue {
    .object(JSONObject(data.sorted { $0.key < $1.key }.map { ($0.key, JSONValue.string(Base64.encode($0.value))) }))
  }

  // MARK: Cleaning up

  /// Deletes Secrets of this resource with other names, which it had before `destination.name` changed.
  func deleteFormer() throws(Interruption) {
    for secret in attempt.objects(.secret, namespace: owner.name.namespace)
    where secret.name != destination.name && OwnerLabels.isOwned(secret, by: owner) {
      try attempt.delete(.secret, secret.name, uid: secret.uid)
    }
  }
}
