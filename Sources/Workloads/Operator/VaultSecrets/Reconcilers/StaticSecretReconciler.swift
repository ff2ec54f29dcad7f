internal import JSONText
package import KubernetesClient
internal import Primitives
package import Reconciliation
internal import ResourceDefinitions

/// Delivers a secret of a KV engine: VaultStaticSecret.
package struct StaticSecretReconciler: Reconciler {
  private static let finalizer = "vaultstaticsecret.secrets.hashicorp.com/finalizer"

  package let type = ResourceType.vaultStaticSecret
  private let settings: VaultSecretsSettings

  package init(_ settings: VaultSecretsSettings) { self.settings = settings }

  package func reconcile(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) -> AttemptOutcome {
    if object.isBeingDeleted {
      // The Secret has an owner reference, so the cluster deletes it.
      _ = try attempt.setFinalizer(Self.finalizer, false, type, object)
      return AttemptOutcome(.never)
    }
    let resource = SyncedResource(type, try attempt.setFinalizer(Self.finalizer, true, type, object), attempt, settings)
    return try resource.sync { () throws(Interruption) in try sync(resource, attempt) }
  }

  private func sync(_ resource: SyncedResource, _ attempt: Attempt) throws(Interruption) -> AttemptOutcome {
    let spec = resource.spec
    let key = settings.digestKey
    let keepsDigest = spec["hmacSecretData"]?.boolValue ?? true
    let interval =
      spec.duration("refreshAfter").flatMap { $0 > .zero ? $0 : nil } ?? (keepsDigest ? Attempt.defaultInterval : nil)
    if let interval { attempt.followReads(every: interval) }
    let login = try resource.login()
    let transformation = try resource.transformation()
    let writer = DestinationWriter(resource)
    let inputs = CompoundKey.of([
      String(resource.object.generation), CompoundKey.of(map: resource.object.annotations),
      CompoundKey.of(map: resource.object.labels), attempt.versionsOfUsedObjects,
    ])
    if interval == nil, try isSettled(resource, writer, inputs: inputs) { return AttemptOutcome(.never) }
    let data = try read(spec, login, attempt)
    let rendered = try transformation.stableContents(
      fields: data.fields, raw: data.raw, metadata: data.metadata, for: resource,
      resource.isEdited ? .unknown : .followed)
    let contents = rendered.values

    let digest = key.markedDigest(StableContents.of(contents))
    let known = resource.status.text("secretMAC")
    let restart = RolloutRestart(resource)
    var wasEdited = false
    let change = try writer.write(contents, digest: digest, rendering: rendered.record) { (live) throws(Interruption) in
      let seen = key.markedDigest(StableContents.of(live))
      wasEdited = seen != known
      // Pods can have seen data that the status does not tell. It must tell it before the Secret no longer does.
      guard keepsDigest, restart.hasTargets, !known.isEmpty || writer.isOwned, seen != digest,
        known == digest || !key.hasMarked(known)
      else { return }
      try resource.update(["secretMAC": .string(seen)])
    }
    if resource.isEdited { try writer.deleteFormer() }
    if change == .created || wasEdited, !resource.isEdited, known == digest {
      attempt.reportRepairedDrift()
      attempt.noteRepairOnly()
    }
    attempt.noteDelivery(isUndisturbed: !resource.isEdited)
    if change != .none { try attempt.report(ObjectEvent(reason: "SecretSynced", message: "Secret synced")) }

    let last = resource.status.text("secretMAC")
    // An unmarked digest is of all data, and perhaps with another operator's key.
    let hasChanged =
      key.hasMarked(last) ? last != digest : change == .created && !last.isEmpty && last != key.digest(contents)
    try resource.succeed(
      ["secretMAC": keepsDigest ? .string(digest) : .null, "vaultClientMeta": ["cacheKey": .string(login.id)]],
      [hasChanged && keepsDigest && !attempt.hasInheritedRendering ? try restart.announce(digest) : nil])
    if let interval { return AttemptOutcome(.refresh(attempt.within(interval))) }
    attempt.memory.settled = (inputs, digest)
    writer.origin.followRestores()
    return AttemptOutcome(.never)
  }

  /// Whether a resource without an interval has no reason to read: each new event stream starts an attempt for it.
  private func isSettled(_ resource: SyncedResource, _ writer: DestinationWriter, inputs: String) throws(Interruption)
    -> Bool
  {
    guard let settled = resource.attempt.memory.settled, settled.inputs == inputs,
      resource.object.condition("Ready")?.status == .yes
    else { return false }
    let isIntact = try writer.isIntact(settled.digest) { settings.digestKey.markedDigest(StableContents.of($0)) }
    return isIntact ? try !writer.origin.isOutdated(writer.destination.name) : false
  }

  // MARK: Reading

  static func request(_ spec: JSONObject, _ login: LoginSettings) -> ServerRequest {
    let isVersioned = spec.text("type") == "kv-v2"
    let mount = spec.text("mount").trimming("/")
    let path = "\(mount)/\(isVersioned ? "data/" : "")\(spec.text("path").trimming("/"))"
    var request = ServerRequest(login, "GET", path).inNamespace(spec.text("namespace"))
    if isVersioned, let version = spec["version"]?.int64Value, version > 0 {
      request.query = [("version", String(version))]
    }
    return request
  }

  private func read(
    _ spec: JSONObject, _ login: LoginSettings, _ attempt: Attempt
  ) throws(Interruption) -> (fields: JSONObject, raw: JSONValue, metadata: JSONObject) {
    let isVersioned = spec.text("type") == "kv-v2"
    let request = Self.request(spec, login)
    let path = request.path
    let response: ServerResponse
    do throws(Interruption) { response = try attempt.send(request) } catch {
      // Deleted secrets are not a reason to empty the Secret: workloads go on with the last data.
      if case .server(.absent) = error { throw Self.missing(path, cause: attempt.causeOfAbsence(request)) }
      throw error
    }
    let data = try response.requiredData(of: path)
    guard isVersioned else { return (data, .object(data), [:]) }
    guard let fields = data["data"]?.objectValue else {
      throw Self.missing(path, cause: attempt.causeOfAbsence(request))
    }
    return (fields, .object(data), data.object("metadata"))
  }

  private static func missing(_ path: String, cause: String?) -> Interruption {
    .failed(
      reason: "VaultClientError",
      "there is no secret at \(path), or this version was deleted; the Secret stays as it is; "
        + (cause ?? "correct the path, or write the secret"))
  }
}
