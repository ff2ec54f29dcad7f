internal import JSONText
package import KubernetesClient
internal import Primitives
package import Reconciliation

/// Delivers a secret of a KV engine: VaultStaticSecret.
package struct StaticSecretReconciler: Reconciler {
  private static let finalizer = "vaultstaticsecret.secrets.hashicorp.com/finalizer"
  /// How often a secret without `refreshAfter` is read.
  private static let defaultInterval = TimeSpan.seconds(60)

  package let type = VaultResources.staticSecret
  private let settings: VaultSecretsSettings

  package init(_ settings: VaultSecretsSettings) { self.settings = settings }

  package func reconcile(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) -> Outcome {
    if object.isBeingDeleted {
      // The Secret has an owner reference, so the cluster deletes it.
      _ = try attempt.setFinalizer(Self.finalizer, false, type, object)
      return Outcome(.never)
    }
    let object = try attempt.setFinalizer(Self.finalizer, true, type, object)
    do throws(Interruption) { return try sync(object, attempt) } catch {
      return try SyncStatus(type: type, object: object, attempt: attempt).fail(error)
    }
  }

  private func sync(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) -> Outcome {
    let spec = object.spec
    let login = try LoginResolver(settings: settings, attempt: attempt).login(
      spec.text("vaultAuthRef"), for: object.name)
    let transformation = try Transformation(
      spec.object("destination").object("transformation"), of: object.name, excludesRaw: settings.excludesRaw,
      attempt: attempt)
    let data = try read(spec, login, attempt)
    let contents = try transformation.contents(
      fields: data.fields, raw: data.raw, metadata: data.metadata, of: object, attempt)

    let digest = settings.digestKey.digest(contents)
    let writer = DestinationWriter(type, object, attempt)
    let restart = RolloutRestart(owner: object, delay: settings.restartDelay, attempt: attempt)
    let keepsDigest = spec["hmacSecretData"]?.boolValue ?? true
    var object = object
    let change = try writer.write(contents, digest: digest) { () throws(Interruption) in
      // Without a digest there was no sync before, and nobody can have seen other data.
      guard keepsDigest, !object.status.text("secretMAC").isEmpty, let announced = restart.announced() else { return }
      object = try store(announced, object, attempt)
    }
    let isUnchanged = object.status["lastGeneration"]?.int64Value == object.generation
    if !isUnchanged { try writer.deleteFormer() }
    if change != .none, isUnchanged, object.status.text("secretMAC") == digest { attempt.reportRepairedDrift() }

    var restarted = object.condition(RolloutRestart.conditionType)
    var due = restart.due(restarted)
    if let time = due, time <= attempt.now {
      let result = try restart.perform(at: time)
      restarted = result ?? restarted
      due = result == nil ? attempt.now + RolloutRestart.retryInterval : nil
    }
    if change != .none { try attempt.report(ObjectEvent(reason: "SecretSynced", message: "Secret synced")) }
    try attempt.updateStatus(
      type, object,
      [
        "lastGeneration": .int(object.generation), "secretMAC": keepsDigest ? .string(digest) : .null,
        "vaultClientMeta": ["cacheKey": .string(login.id)],
        "conditions": SyncStatus(type: type, object: object, attempt: attempt).conditions(
          synced: "Secret synced", [restarted]),
      ])
    if let due { return Outcome(.after(due - attempt.now)) }
    return Outcome(Self.next(spec, keepsDigest: keepsDigest, attempt))
  }

  /// Announces a restart before the Secret changes.
  private func store(
    _ condition: Condition, _ object: KubernetesObject, _ attempt: Attempt
  ) throws(Interruption) -> KubernetesObject {
    let others = ["SecretSynced", "Healthy", "Ready"].compactMap { object.condition($0) }
    let conditions = Array(others.prefix(1)) + [condition] + Array(others.dropFirst())
    return try attempt.updateStatus(
      type, object, ["conditions": object.conditionList(conditions, now: attempt.now)])
  }

  private static func next(_ spec: JSONObject, keepsDigest: Bool, _ attempt: Attempt) -> Outcome.Next {
    if let interval = spec.duration("refreshAfter"), interval > .zero {
      // Between 80 and 90 per cent, so that a change is there in time, and not all resources ask at once.
      return .refresh(attempt.spread(TimeSpan(nanoseconds: interval.nanoseconds / 100 * 85), percent: 5))
    }
    return keepsDigest ? .refresh(attempt.spread(defaultInterval, percent: 5)) : .never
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
      // Deleted secrets are no reason to empty the Secret: workloads go on with the last data.
      if case .server(.absent) = error { throw Self.missing(path, cause: try attempt.causeOfAbsence(request)) }
      throw error
    }
    let data = try response.requiredData(of: path)
    guard isVersioned else { return (data, .object(data), [:]) }
    guard let fields = data["data"]?.objectValue else {
      throw Self.missing(path, cause: try attempt.causeOfAbsence(request))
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
