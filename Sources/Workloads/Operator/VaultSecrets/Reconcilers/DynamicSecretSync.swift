internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation

/// One sync of a VaultDynamicSecret.
struct DynamicSecretSync {
  /// The reason of a sync for which only the time has come.
  private static let dueReason = "InRenewalWindow"

  let type: ResourceType
  var object: KubernetesObject
  let attempt: Attempt
  let settings: VaultSecretsSettings

  static func status(_ type: ResourceType, _ object: KubernetesObject, _ attempt: Attempt) -> SyncStatus {
    SyncStatus(
      type: type, object: object, attempt: attempt,
      required: [
        "lastGeneration": 0, "lastRenewalTime": 0,
        "secretLease": ["id": "", "duration": 0, "renewable": false, "requestID": ""],
      ])
  }

  private var spec: JSONObject { object.spec }
  private var lease: StoredLease { StoredLease(status: object.status, refreshAfter: spec.duration("refreshAfter")) }
  private var hasStaticCredentials: Bool { object.status["staticCredsMetaData"]?.objectValue != nil }
  private var isFirst: Bool { (object.status["lastGeneration"]?.int64Value ?? 0) == 0 }

  /// Keeps the data that another operator delivered. Its digest cannot be verified without its key, so the Secret
  /// counts as intact, and the status gets a digest of this operator.
  mutating func adoptDelivery() throws(Interruption) {
    guard !isFirst, !settings.digestKey.hasMarked(object.status.text("secretMAC")),
      let data = try DestinationWriter(type, object, attempt).liveData()
    else { return }
    let adopted = digest(data, isStatic: hasStaticCredentials)
    object = try attempt.updateStatus(type, object, ["secretMAC": .string(adopted)])
  }

  func run() throws(Interruption) -> Outcome {
    let restart = RolloutRestart(owner: object, delay: settings.restartDelay, attempt: attempt)
    var planned = restart.due(object.condition(RolloutRestart.conditionType))
    if let time = planned, time <= attempt.now {
      if let result = try restart.perform(at: time) {
        try report(restarted: result, renewed: object.condition("LeaseRenewal"))
        // The next attempt sees the new status.
        return Outcome(.after(.zero))
      }
      // The lease does not wait for that.
      planned = attempt.now + RolloutRestart.retryInterval
    }
    let login = try LoginResolver(settings: settings, attempt: attempt).login(
      spec.text("vaultAuthRef"), for: object.name)
    let token = try attempt.logIn(login)
    let writer = DestinationWriter(type, object, attempt)
    if let reason = try reasonForNewSecret(login, token, writer) {
      if ["InexistentDestination", "SecretDataDrift"].contains(reason) { attempt.reportRepairedDrift() }
      return try replace(login, writer, reason: reason)
    }
    // Nothing is due, so this sync is a success, also if the last one was none.
    if object.condition("Ready")?.status == .no, due.map({ $0 > attempt.now }) ?? true {
      try report(restarted: object.condition(RolloutRestart.conditionType), renewed: object.condition("LeaseRenewal"))
    }
    guard let due else { return Outcome(planned.map { .after($0 - attempt.now) } ?? .never) }
    guard due <= attempt.now else {
      return Outcome(.after(min(planned ?? due, due) - attempt.now))
    }
    if lease.isRenewable, let due = try renew(login) {
      return Outcome(.after(min(planned ?? due, due) - attempt.now))
    }
    return try replace(login, writer, reason: Self.dueReason)
  }

  /// When to renew or replace the secret. Nil if it has no lease and no `refreshAfter`.
  private var due: Timestamp? {
    if spec.flag("allowStaticCreds"), let ttl = object.status.object("staticCredsMetaData")["ttl"]?.int64Value {
      return StaticRotation.next(after: lease.time, ttl: ttl)
    }
    if lease.duration <= 0 { return nil }
    return lease.renewal(percent: spec["renewalPercent"]?.int64Value ?? 67, uid: object.uid)
  }

  /// Why a new secret is necessary now, whatever its lease says.
  private func reasonForNewSecret(
    _ login: LoginSettings, _ token: String, _ writer: DestinationWriter
  ) throws(Interruption) -> String? {
    let client = object.status.object("vaultClientMeta")
    let isForced = ContentLabels.haveChanged(object, attempt)
    if isFirst { return "InitialSync" }
    if object.status["lastGeneration"]?.int64Value != object.generation { return "ResourceUpdated" }
    if isForced { return "ForceSync" }
    if writer.destination.isCreated, writer.watched == nil { return "InexistentDestination" }
    if writer.destination.isCreated, try !isIntact(writer) { return "SecretDataDrift" }
    guard !lease.id.isEmpty else { return nil }
    if client.text("cacheKey") != login.id { return "VaultClientConfigChanged" }
    // The lease ends with the token that made it.
    if client.text("id") != token { return "VaultTokenRotated" }
    return nil
  }

  private func isIntact(_ writer: DestinationWriter) throws(Interruption) -> Bool {
    try writer.isIntact(object.status.text("secretMAC")) { digest($0, isStatic: hasStaticCredentials) }
  }

  private func digest(_ data: StringMap<[UInt8]>, isStatic: Bool) -> String {
    settings.digestKey.markedDigest(isStatic ? StaticRotation.stableFields(data) : data)
  }

  // MARK: Renewal

  /// Returns when the next renewal is due. Nil if the lease cannot be renewed for its full time, so that a new secret
  /// is necessary.
  private func renew(_ login: LoginSettings) throws(Interruption) -> Timestamp? {
    var request = ServerRequest(
      login, "PUT", "sys/leases/renew", body: ["lease_id": .string(lease.id), "increment": .int(lease.duration)]
    ).inNamespace(spec.text("namespace"))
    request.createsLease = true
    let response: ServerResponse
    do throws(Interruption) { response = try attempt.send(request) } catch {
      guard case .server(let failure) = error, endsLease(failure) else { throw error }
      try attempt.report(
        ObjectEvent(
          isWarning: true, reason: "SecretLeaseRenewalError", message: "could not renew the lease: \(failure)"))
      return nil
    }
    let granted = response.json["lease_duration"]?.int64Value ?? 0
    guard granted >= lease.duration else { return nil }
    var renewed = lease
    renewed.time = attempt.now
    renewed.duration = granted
    let message = "Renewed lease, lease_id=\(lease.id), horizon=\(granted)s"
    try attempt.report(ObjectEvent(reason: "SecretLeaseRenewal", message: message))
    try report(
      renewed.status, restarted: object.condition(RolloutRestart.conditionType),
      renewed: Condition("LeaseRenewal", true, reason: "SecretLeaseRenewal", message))
    return renewed.renewal(percent: spec["renewalPercent"]?.int64Value ?? 67, uid: object.uid)
  }

  /// Whether a failed renewal is a reason for a new secret. A proxy or a rate limit says nothing about the lease, so the
  /// renewal is repeated for as long as the lease lasts.
  private func endsLease(_ failure: ServerError) -> Bool {
    switch failure {
    case .unrecognized, .absent, .refused(404, _), .refused(429, _):
      lease.time + .seconds(lease.duration) <= attempt.now
    case .refused: true
    case .configuration, .login, .unavailable: false
    }
  }

  private func report(
    _ status: JSONObject = [:], restarted: Condition?, renewed: Condition?
  ) throws(Interruption) {
    let sync = Self.status(type, object, attempt)
    var status = status
    status["conditions"] = sync.conditions(synced: "Secret synced", [renewed, restarted])
    try sync.update(status)
  }

  // MARK: New secrets

  private func replace(
    _ login: LoginSettings, _ writer: DestinationWriter, reason: String
  ) throws(Interruption) -> Outcome {
    // The watch can be late, and another leader can have done it already.
    guard let live = try attempt.get(type, object.name), live.uid == object.uid else { return Outcome(.never) }
    if live.status["secretLease"] != object.status["secretLease"] || live.generation != object.generation {
      return Outcome(.after(.seconds(1)))
    }
    let transformation = try Transformation(
      spec.object("destination").object("transformation"), of: object.name, excludesRaw: settings.excludesRaw,
      attempt: attempt)
    try writer.check()
    let delivered = try isFirst ? nil : writer.liveData()
    let response = try attempt.requestCredentials(Self.request(spec, login))
    guard let fields = response.data else {
      throw .failed(reason: "VaultClientError", "the response of \(Self.request(spec, login).path) has no data")
    }
    let contents = try attempt.revokingOnFailure { () throws(Interruption) in
      try transformation.contents(fields: fields, raw: .object(fields), metadata: [:], of: object, attempt)
    }
    let rotation = StaticRotation(fields)
    let isStatic = rotation != nil
    let digest = self.digest(contents, isStatic: isStatic)
    // The status of another operator does not always tell whether the credentials are static, so the Secret decides.
    let isDelivered = delivered.map { self.digest($0, isStatic: isStatic) } == digest
    let isSame = isDelivered || digest == object.status.text("secretMAC")

    let restart = RolloutRestart(owner: object, delay: settings.restartDelay, attempt: attempt)
    let announced = isFirst || isSame ? nil : restart.announced()
    if let announced { try report(restarted: announced, renewed: object.condition("LeaseRenewal")) }
    // Static credentials always differ in their remaining time.
    if !(isStatic && isDelivered && reason == Self.dueReason) {
      if try writer.write(contents, digest: digest) != .none {
        try attempt.report(
          ObjectEvent(
            reason: isFirst ? "SecretSynced" : "SecretRotated",
            message: "Secret synced, lease_id=\"\(response.json.text("lease_id"))\", sync_reason=\"\(reason)\""))
      }
    }
    if object.status["lastGeneration"]?.int64Value != object.generation { try writer.deleteFormer() }

    let lease = StoredLease(response.json, refreshAfter: spec.duration("refreshAfter"), now: attempt.now)
    var status = lease.status
    status["lastGeneration"] = .int(object.generation)
    status["secretMAC"] = .string(digest)
    status["vaultClientMeta"] = ["cacheKey": .string(login.id), "id": .string(response.tokenID)]
    status["staticCredsMetaData"] = rotation?.status ?? .null
    let restarted = announced ?? object.condition(RolloutRestart.conditionType)
    try report(status, restarted: restarted, renewed: object.condition("LeaseRenewal"))
    ContentLabels.remember(object, attempt)
    return outcome(lease, rotation, restart.due(restarted))
  }

  static func request(_ spec: JSONObject, _ login: LoginSettings) -> ServerRequest {
    let path = "\(spec.text("mount").trimming("/"))/\(spec.text("path").trimming("/"))"
    let parameters = spec.object("params")
    let method = parameters.isEmpty ? spec.text("requestHTTPMethod") : "PUT"
    var request = ServerRequest(
      login, method.isEmpty ? "GET" : method, path, body: parameters.isEmpty ? nil : parameters
    ).inNamespace(spec.text("namespace"))
    request.createsLease = true
    return request
  }

  private func outcome(_ lease: StoredLease, _ rotation: StaticRotation?, _ restart: Timestamp?) -> Outcome {
    var due: Timestamp?
    if let rotation, spec.flag("allowStaticCreds") {
      due = StaticRotation.next(after: attempt.now, ttl: rotation.ttl)
    } else if lease.duration > 0 {
      due = lease.renewal(percent: spec["renewalPercent"]?.int64Value ?? 67, uid: object.uid)
    }
    guard let next = [due, restart].compactMap(\.self).min() else { return Outcome(.never) }
    return Outcome(.after(max(.milliseconds(100), next - attempt.now)))
  }
}

/// Labels and annotations that people change to ask for a new secret.
enum ContentLabels {
  /// Stays true until `remember`, so that a sync that fails is repeated.
  static func haveChanged(_ object: KubernetesObject, _ attempt: Attempt) -> Bool {
    if attempt.memory["metadata"] == nil { remember(object, attempt) }
    return attempt.memory["metadata"] != text(object)
  }

  static func remember(_ object: KubernetesObject, _ attempt: Attempt) { attempt.memory["metadata"] = text(object) }

  private static func text(_ object: KubernetesObject) -> String {
    let maps = [object.labels, object.annotations].map { texts in texts.filter { !ObjectChange.isIgnored($0.key) } }
    return CompoundKey.of(maps.map { CompoundKey.of(map: $0) })
  }
}
