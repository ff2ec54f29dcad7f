internal import JSONText
package import KubernetesClient
internal import Primitives
package import Reconciliation

/// Delivers a certificate with its key, and replaces it before it expires: VaultPKISecret.
package struct PKISecretReconciler: Reconciler {
  private static let finalizer = "vaultpkisecrets.secrets.hashicorp.com/finalizer"

  package let type = VaultResources.pkiSecret
  private let settings: VaultSecretsSettings

  package init(_ settings: VaultSecretsSettings) { self.settings = settings }

  package func reconcile(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) -> Outcome {
    if object.isBeingDeleted {
      if object.finalizers.contains(Self.finalizer) { try cleanUp(object, attempt) }
      _ = try attempt.setFinalizer(Self.finalizer, false, type, object)
      return Outcome(.never)
    }
    let object = try attempt.setFinalizer(Self.finalizer, true, type, object)
    do throws(Interruption) { return try sync(object, attempt) } catch {
      return try status(object, attempt).fail(
        error, status: ["valid": false, "error": .string(error.description)])
    }
  }

  private func status(_ object: KubernetesObject, _ attempt: Attempt) -> SyncStatus {
    SyncStatus(
      type: type, object: object, attempt: attempt, required: ["lastGeneration": 0, "valid": false, "error": ""])
  }

  // MARK: Deletion

  private func cleanUp(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) {
    if object.spec.flag("revoke") { try revoke(object, attempt) }
    let destination = Destination(object)
    guard object.spec.flag("clear"), !destination.isCreated else { return }
    do throws(Interruption) {
      guard var secret = try attempt.get(.secret, destination.name) else { return }
      secret["data"] = nil
      _ = try attempt.replace(.secret, secret)
    } catch { if case .suspended = error { throw error } }
  }

  /// Revokes the last certificate. Errors don't stop anything: it expires by itself.
  private func revoke(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) {
    let serial = object.status.text("serialNumber")
    let login = object.status.object("vaultClientMeta").text("cacheKey")
    guard !serial.isEmpty, !login.isEmpty else { return }
    do throws(Interruption) {
      try attempt.send(
        withHeldLogin: login, "\(object.spec.text("mount").trimming("/"))/revoke", ["serial_number": .string(serial)],
        namespace: object.spec.text("namespace"))
    } catch {
      if case .suspended = error { throw error }
      try attempt.report(
        ObjectEvent(
          isWarning: true, reason: "CertificateRevocationError",
          message: "the certificate \(serial) was not revoked: \(error.description)"))
    }
  }

  // MARK: Certificates

  private func sync(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) -> Outcome {
    let login = try LoginResolver(settings: settings, attempt: attempt).login(
      object.spec.text("vaultAuthRef"), for: object.name)
    let object = try adoptCertificate(object, login, attempt)
    let writer = DestinationWriter(type, object, attempt)
    let restart = RolloutRestart(owner: object, delay: settings.restartDelay, attempt: attempt)
    guard try needsCertificate(object, writer, attempt) else { return try idle(object, restart, attempt) }

    guard let live = try attempt.get(type, object.name), live.uid == object.uid else { return Outcome(.never) }
    if live.status["serialNumber"] != object.status["serialNumber"] || live.generation != object.generation {
      return Outcome(.after(.seconds(1)))
    }
    let transformation = try Transformation(
      object.spec.object("destination").object("transformation"), of: object.name,
      excludesRaw: settings.excludesRaw, attempt: attempt)
    try writer.check()
    let response = try attempt.send(CertificateRequest.request(object.spec, login))
    guard let fields = response.data, let expiration = fields["expiration"]?.int64Value else {
      throw .failed(reason: "VaultClientError", "the response has no certificate")
    }
    var contents = try transformation.contents(fields: fields, raw: .object(fields), metadata: [:], of: object, attempt)
    let hasTemplates = !object.spec.object("destination").object("transformation").object("templates").isEmpty
    if writer.destination.type == "kubernetes.io/tls", !hasTemplates {
      contents.merge(CertificateRequest.tlsFields(fields)) { $1 }
    }
    let isFirst = object.status.text("serialNumber").isEmpty
    let announced = isFirst ? nil : restart.announced()
    if let announced { try report(object, [:], announced, attempt) }
    let digest = settings.digestKey.markedDigest(contents)
    _ = try writer.write(contents, digest: digest)
    if object.spec.flag("revoke") { try revoke(object, attempt) }
    if object.status["lastGeneration"]?.int64Value != object.generation { try writer.deleteFormer() }
    try attempt.report(
      ObjectEvent(
        reason: isFirst ? "SecretSynced" : "SecretRotated",
        message: "Secret synced, serial \(fields.text("serial_number"))"))
    try report(
      object,
      [
        "serialNumber": .string(fields.text("serial_number")), "expiration": .int(expiration),
        "lastGeneration": .int(object.generation), "lastRotation": .int(attempt.now.seconds),
        "secretMAC": .string(digest), "valid": true, "error": "",
        "vaultClientMeta": ["cacheKey": .string(login.id), "id": .string(response.tokenID)],
      ], announced ?? object.condition(RolloutRestart.conditionType), attempt)
    ContentLabels.remember(object, attempt)
    let due = renewal(object.spec, expiration: expiration, start: attempt.now)
    let next = [due, restart.due(announced)].compactMap(\.self).min() ?? due
    return Outcome(.after(max(.seconds(1), next - attempt.now)))
  }

  /// Keeps the certificate that another operator delivered. Its digest cannot be verified without its key, so the
  /// Secret counts as intact unless it names another certificate. Returns the resource with a digest of this operator.
  private func adoptCertificate(
    _ object: KubernetesObject, _ login: LoginSettings, _ attempt: Attempt
  ) throws(Interruption) -> KubernetesObject {
    let serial = Array(object.status.text("serialNumber").utf8)
    guard !serial.isEmpty, !settings.digestKey.hasMarked(object.status.text("secretMAC")),
      let data = try DestinationWriter(type, object, attempt).liveData(), (data["serial_number"] ?? serial) == serial
    else { return object }
    // The login is for the revocation.
    return try attempt.updateStatus(
      type, object,
      [
        "secretMAC": .string(settings.digestKey.markedDigest(data)),
        "vaultClientMeta": ["cacheKey": .string(login.id)],
      ])
  }

  private func needsCertificate(
    _ object: KubernetesObject, _ writer: DestinationWriter, _ attempt: Attempt
  ) throws(Interruption) -> Bool {
    let status = object.status
    if ContentLabels.haveChanged(object, attempt) { return true }
    if status.text("serialNumber").isEmpty || status["lastGeneration"]?.int64Value != object.generation { return true }
    if due(object) <= attempt.now { return true }
    guard writer.destination.isCreated else { return false }
    return try !writer.isIntact(status.text("secretMAC"), digest: settings.digestKey.markedDigest)
  }

  private func due(_ object: KubernetesObject) -> Timestamp {
    renewal(
      object.spec, expiration: object.status["expiration"]?.int64Value ?? 0,
      start: Timestamp(seconds: object.status["lastRotation"]?.int64Value ?? 0))
  }

  /// `expiryOffset` before the end. Without it, or if the certificate lives no longer than that, after nine tenths of
  /// the time.
  private func renewal(_ spec: JSONObject, expiration: Int64, start: Timestamp) -> Timestamp {
    let end = Timestamp(seconds: expiration)
    if let offset = spec.duration("expiryOffset"), offset > .zero, offset < end - start { return end - offset }
    return end - TimeSpan(nanoseconds: max(0, (end - start).nanoseconds) / 10)
  }

  private func idle(
    _ object: KubernetesObject, _ restart: RolloutRestart, _ attempt: Attempt
  ) throws(Interruption) -> Outcome {
    let due = due(object)
    // Nothing is due, so this sync is a success, also if the last one was none.
    if object.condition("Ready")?.status == .no {
      try report(object, ["valid": true, "error": ""], object.condition(RolloutRestart.conditionType), attempt)
    }
    guard let planned = restart.due(object.condition(RolloutRestart.conditionType)) else {
      return Outcome(.after(due - attempt.now))
    }
    guard planned <= attempt.now else { return Outcome(.after(min(planned, due) - attempt.now)) }
    guard let restarted = try restart.perform(at: planned) else {
      return Outcome(.after(min(RolloutRestart.retryInterval, due - attempt.now)))
    }
    try report(object, [:], restarted, attempt)
    return Outcome(.after(max(.zero, due - attempt.now)))
  }

  private func report(
    _ object: KubernetesObject, _ changes: JSONObject, _ restarted: Condition?, _ attempt: Attempt
  ) throws(Interruption) {
    let sync = status(object, attempt)
    var changes = changes
    changes["conditions"] = sync.conditions(synced: "Secret synced", [restarted])
    try sync.update(changes)
  }
}
