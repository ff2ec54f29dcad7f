internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import WorkloadAccess

/// One sync of a VaultDynamicSecret.
struct DynamicSecretSync {
  private let resource: SyncedResource
  private let delivery: CredentialDelivery

  init(_ resource: SyncedResource) {
    self.resource = resource
    delivery = CredentialDelivery(resource)
  }

  private var attempt: Attempt { resource.attempt }
  private var spec: JSONObject { resource.spec }
  private var refreshAfter: TimeSpan? { spec.duration("refreshAfter").flatMap { $0 > .zero ? $0 : nil } }
  private var lease: DeliveredLease { DeliveredLease(status: resource.status, refreshAfter: refreshAfter) }
  private var retirement: Retirement { Retirement(resource: resource, revoke: revoke) }

  func run() throws(Interruption) -> AttemptOutcome {
    let request = Self.request(spec, try resource.login())
    resource.issuingRequest = request
    // The other operator may have stopped before it rendered a new template.
    let keys = delivery.needsAdoption ? (try? resource.transformation().templateKeys) ?? [] : []
    try delivery.adopt(with: lease.id.isEmpty ? request.login : nil) { data in keys.allSatisfy { data[$0] != nil } }
    let reason = try delivery.reason { () throws(Interruption) in
      try lease.id.isEmpty ? checkValue(request) : keepLease(request)
    }
    if let reason {
      if let outcome = try delivery.outcomeIfOutdated("secretLease") { return outcome }
      try replace(request, reason: reason)
    } else {
      try delivery.writer.origin.confirm(delivery.writer.destination.name)
      try resource.succeed()
    }
    try retirement.performIfDue()
    return attempt.refreshed(every: refreshAfter ?? Attempt.defaultInterval)
  }

  /// When to renew or replace the secret. Nil if it has no lease and no `refreshAfter`.
  private var due: Timestamp? {
    if lease.duration <= 0 { return nil }
    // The clock was set back.
    if lease.time > attempt.now + .minutes(1) { return attempt.now }
    return lease.renewal(percent: spec["renewalPercent"]?.int64Value ?? 67, uid: resource.object.uid)
  }

  // MARK: Secrets without a lease

  /// Returns why the secret must be delivered again.
  private func checkValue(_ request: ServerRequest) throws(Interruption) -> SyncReason? {
    // The Vault Secrets Operator writes 0 for secrets that are not static roles.
    let lastRotation = resource.status["staticCredsMetaData"]?["lastVaultRotation"]
    let isStaticRole = lastRotation?.int64Value ?? 0 > 0
    let isRepeatable = if isStaticRole, request.method == "GET" { true } else { try attempt.isRepeatable(request) }
    guard isRepeatable else {
      let expiry = try Expiry(delivery, request)
      if let reason = try expiry.defect() { return reason }
      guard let due = [due, expiry.renewal(spec, issued: lease.time)].compactMap(\.self).min() else { return nil }
      if due <= attempt.now { return .due }
      attempt.lookAgain(at: due)
      return nil
    }
    attempt.followReads(every: refreshAfter ?? Attempt.defaultInterval)
    let data = try attempt.send(request).requiredData(of: request.path)
    let rotation = StaticRotation(data)
    // Templates can show the remaining time, so the Secret's data would always differ.
    let isSame =
      attempt.memory.deliveredValue.map { $0 == digest(of: data) }
      ?? (rotation != nil && rotation?.status["lastVaultRotation"] == lastRotation)
    guard isSame else { return .secretChanged }
    remember(data)
    return nil
  }

  private func digest(of data: JSONObject) -> String {
    resource.settings.digestKey.digest(["value": JSONText(sorting: .object(SecretValue.of(data))).bytes])
  }

  private func remember(_ data: JSONObject) {
    attempt.memory.deliveredValue = digest(of: data)
    if let rotation = StaticRotation(data) { attempt.lookAgain(after: rotation.wait) }
  }

  // MARK: Leases

  private static let renewalType: String = "LeaseRenewal"

  private var hasFailedRenewal: Bool { resource.object.condition(Self.renewalType)?.status == .no }

  /// Renews the lease if that is due. Returns why it must be replaced.
  private func keepLease(_ request: ServerRequest) throws(Interruption) -> SyncReason? {
    let client = resource.status.object("vaultClientMeta")
    if client.text("cacheKey") != request.login.id {
      // Settings that only say how the server is reached keep the token.
      guard !delivery.needsAdoption, try attempt.logIn(request.login) == client.text("id") else {
        return .otherLogin
      }
      try resource.update([
        "vaultClientMeta": ["cacheKey": .string(request.login.id), "id": .string(client.text("id"))]
      ])
    }
    let credential = CurrentCredential(token: client.text("id"), lease: lease.id)
    switch try attempt.inspect(credential, of: request) {
    case .ended(let reason): return reason
    case .valid(let remaining):
      guard var due else { return nil }
      // After a restore, or a step of the clock, the server's time counts. It has whole seconds.
      if let remaining {
        let reserve = lease.time + .seconds(lease.duration) - due
        due = min(due, attempt.now + remaining - max(.zero, reserve) + .seconds(2))
      }
      if due <= attempt.now {
        guard lease.isRenewable, let next = try renew(request, remaining: remaining) else { return .due }
        // A failed renewal can itself end the lease, if it finds that the database has lost the user.
        if hasFailedRenewal, case .ended(let reason) = try attempt.inspect(credential, of: request) { return reason }
        due = next
      }
      attempt.lookAgain(at: due)
      return nil
    }
  }

  /// Returns when to renew the lease next. Nil if it cannot be renewed for its full time, so that a new secret is
  /// necessary.
  /// - Parameter remaining: the TTL from the lookup that has just found the lease; nil if the lookup was refused.
  private func renew(_ request: ServerRequest, remaining: TimeSpan?) throws(Interruption) -> Timestamp? {
    let renewal = ServerRequest(
      request.login, "PUT", "sys/leases/renew",
      body: ["lease_id": .string(lease.id), "increment": .int(lease.duration)]
    ).inNamespace(request.namespace)
    let response: ServerResponse
    do throws(Interruption) { response = try attempt.send(renewal) } catch {
      guard case .server(let failure) = error else { throw error }
      switch failure {
      case .configuration, .login, .unavailable: throw error
      case .refused, .absent, .unrecognized: break
      }
      let message = "could not renew the lease: \(failure)"
      try attempt.report(ObjectEvent(isWarning: true, reason: "SecretLeaseRenewalError", message: message))
      try resource.update([:], [Condition(Self.renewalType, false, reason: "SecretLeaseRenewalError", message)])
      let refusal = failure.isRejection ? failure.status : nil
      if RenewalRetry.hasEnded(refusal: refusal, isFound: remaining.map { _ in true }) { return nil }
      let ttl = TimeSpan.seconds(lease.duration)
      return RenewalRetry.next(
        expiry: remaining.map { attempt.now + $0 } ?? lease.time + ttl, ttl: ttl, at: attempt.now)
    }
    let granted = response.json["lease_duration"]?.int64Value ?? 0
    guard granted >= lease.duration else { return nil }
    var renewed = lease
    renewed.time = attempt.now
    renewed.duration = granted
    let message = "Renewed lease, lease_id=\(lease.id), horizon=\(granted)s"
    try attempt.report(ObjectEvent(reason: "SecretLeaseRenewal", message: message))
    try resource.update(renewed.status, [Condition(Self.renewalType, true, reason: "SecretLeaseRenewal", message)])
    return due
  }

  // MARK: New secrets

  private func replace(_ request: ServerRequest, reason: SyncReason) throws(Interruption) {
    let transformation = try resource.transformation()
    let isKnown = !delivery.isFirst || delivery.writer.isOwned
    // With `create: false`, the Secret can have the data of others before the first sync.
    let delivered = try delivery.writer.check().flatMap { isKnown ? $0 : nil }
    if [.drift, .transformationChanged].contains(reason), delivery.hasNewTransformation, let delivered,
      try hasIrreplaceableValue(request)
    {
      return try reshape(delivered, with: transformation)
    }
    var request = request
    if reason != .due { request.purpose = lease.id.isEmpty ? .irreplaceableValue : .foreignLease }
    let former = try formerCredential(request, reason: reason)
    let (response, credential) = try attempt.requestCredentials(request)
    let (fields, digest) = try attempt.revokingOnFailure { () throws(Interruption) in
      guard let fields = response.data else {
        throw .failed(reason: "VaultClientError", "the response of \(request.path) has no data")
      }
      let isStatic = StaticRotation(fields) != nil
      var contents: StringMap<[UInt8]>
      var rendering: String?
      if credential.isRepeatable {
        // The status tells a change of a static role. Other secrets count as changed whenever an operator begins.
        let isFollowed = reason == .secretChanged && !isStatic && attempt.memory.deliveredValue == nil
        let stable = try transformation.stableContents(
          fields: fields, raw: .object(fields), metadata: [:], for: resource, isFollowed ? .followed : .unknown)
        contents = stable.values
        rendering = stable.record
      } else {
        contents = try transformation.contents(
          fields: fields, raw: .object(fields), metadata: [:], of: resource.object, attempt)
      }
      if credential.isIrreplaceable, reason == .drift || delivery.isFirst, let delivered {
        contents = try keeping(delivered, insteadOf: contents, transformation)
      }
      let digest = delivery.digest(contents, isStaticRole: isStatic)
      // The Secret of another operator differs in the remaining time of a static role.
      if isStatic, reason == .secretChanged,
        delivered.map({ delivery.digest($0, isStaticRole: true).data }) == digest.data
      {
        return (fields, digest)
      }
      if try delivery.writer.write(contents, digest: digest.data, rendering: rendering) != .none {
        try attempt.report(
          ObjectEvent(
            reason: delivery.isFirst ? "SecretSynced" : "SecretRotated",
            message: "Secret synced, lease_id=\"\(credential.lease)\", sync_reason=\"\(reason.rawValue)\""))
      }
      return (fields, digest)
    }
    if reason == .drift { delivery.noteRepair(hasNewCredential: !credential.isRepeatable) }
    if reason == .drift, digest.data == delivery.stored?.data { attempt.noteRepairOnly() }
    if let former { attempt.noteReplaced(former.source, end: former.end) }
    attempt.noteDelivery(isUndisturbed: reason == .secretChanged)

    let rotation = StaticRotation(fields)
    var status = DeliveredLease(response.json, refreshAfter: refreshAfter, now: attempt.now).status
    status["secretMAC"] = digest.text
    status["vaultClientMeta"] = ["cacheKey": .string(request.login.id), "id": .string(response.tokenID)]
    status["staticCredsMetaData"] = rotation?.status ?? .null
    // Without restarts, nobody knows when the pods have let go of the old lease. That of another token ends with it.
    let isRetired =
      RolloutRestart(resource).hasNamedTargets && reason != .leaseEnded
      && resource.status["vaultClientMeta"]?["id"] == .string(response.tokenID)
    let expiry = Expiry.condition(for: credential)
    let renewal = hasFailedRenewal ? Condition(Self.renewalType, true, reason: "SecretRotated", "Replaced lease") : nil
    try delivery.record(
      status, [isRetired ? retirement.adding(lease.id) : nil, expiry, renewal],
      removing: expiry == nil ? Expiry.conditionType : "",
      hasChanged: !attempt.hasInheritedRendering && hasChanged(digest, from: delivered, isStaticRole: rotation != nil))
    if credential.lease.isEmpty { remember(fields) }
    if let due, !credential.isRepeatable { attempt.lookAgain(at: due) }
    if expiry != nil, let due = try Expiry(delivery, request).renewal(spec, issued: lease.time) {
      attempt.lookAgain(at: due)
    }
  }

  /// The lease or certificate that the Secret has before its replacement.
  private func formerCredential(_ request: ServerRequest, reason: SyncReason) throws(Interruption)
    -> (source: ValueSource, end: Timestamp?)?
  {
    if !lease.id.isEmpty {
      // An edit may have moved the resource, and another server would call the lease ended.
      let hasSameLogin = resource.status.object("vaultClientMeta").text("cacheKey") == request.login.id
      let end = reason == .leaseEnded ? attempt.now : lease.time + .seconds(lease.duration)
      return (ValueSource(.lease, hasSameLogin ? lease.id : ""), end)
    }
    guard !delivery.isFirst, CredentialPaths.issuesCertificates(request.path),
      let leaf = try attempt.certificate(
        in: delivery.writer.destination.name, delivery: resource.status.text("secretMAC"))
    else { return nil }
    return (ValueSource(.certificate, leaf.serial), leaf.end)
  }

  private func hasIrreplaceableValue(_ request: ServerRequest) throws(Interruption) -> Bool {
    let ends = !lease.id.isEmpty || resource.object.condition(Expiry.conditionType) != nil
    return ends || CredentialPaths.issuesCertificates(request.path) ? false : try !attempt.isRepeatable(request)
  }

  /// Applies an edited SecretTransformation to a generated value. Its editor has not asked for another value.
  private func reshape(_ delivered: StringMap<[UInt8]>, with transformation: Transformation) throws(Interruption) {
    guard let contents = try renderedAgain(delivered, with: transformation) else {
      throw .failed(
        reason: "SecretSyncError",
        "a SecretTransformation has changed, but the generated value cannot be read again, and the Secret has no key "
          + "_raw: undo the change, or delete the Secret to get new values")
    }
    let digest = delivery.digest(contents)
    _ = try delivery.writer.write(contents, digest: digest.data)
    try delivery.record(["secretMAC": digest.text], [], hasChanged: digest.data != delivery.stored?.data)
  }

  /// Nil if the Secret has no key `_raw`.
  private func renderedAgain(
    _ delivered: StringMap<[UInt8]>, with transformation: Transformation
  ) throws(Interruption) -> StringMap<[UInt8]>? {
    guard let fields = delivered["_raw"].flatMap({ try? JSONParser.parse($0) })?.objectValue else { return nil }
    return try transformation.contents(
      fields: fields, raw: .object(fields), metadata: [:], of: resource.object, attempt)
  }

  private func hasChanged(_ digest: DeliveryDigest, from delivered: StringMap<[UInt8]>?, isStaticRole: Bool) -> Bool {
    let isDelivered = delivered.map { delivery.digest($0, isStaticRole: isStaticRole).data } == digest.data
    if delivery.isFirst { return delivered != nil && !isDelivered }
    // The status of another operator does not always tell whether the role is static, so the Secret decides.
    if isDelivered, delivered.map({ delivery.digest($0).data }) == delivery.stored?.data { return false }
    return digest.data != delivery.stored?.data
  }

  /// A generated value cannot be made again, so the repair of its Secret only removes the keys of others, and renders
  /// lost keys from `_raw`.
  private func keeping(
    _ delivered: StringMap<[UInt8]>, insteadOf contents: StringMap<[UInt8]>, _ transformation: Transformation
  ) throws(Interruption) -> StringMap<[UInt8]> {
    var own = delivered.filter { contents[$0.key] != nil }
    if own.isEmpty { return contents }
    if own.count < contents.count, let rendered = try renderedAgain(delivered, with: transformation) {
      own.merge(rendered) { present, _ in present }
    }
    guard let missing = contents.keys.sorted(by: <).first(where: { own[$0] == nil }) else { return own }
    throw .failed(
      reason: "SecretSyncError",
      "the Secret has lost the key \"\(missing)\", which cannot be made again: put it back, or delete the Secret to "
        + "get new values")
  }

  static func request(_ spec: JSONObject, _ login: LoginSettings) -> ServerRequest {
    let path = "\(spec.text("mount").trimming("/"))/\(spec.text("path").trimming("/"))"
    let parameters = spec.object("params")
    let method = parameters.isEmpty ? spec.text("requestHTTPMethod") : "PUT"
    return ServerRequest(
      login, method.isEmpty ? "GET" : method, path, body: parameters.isEmpty ? nil : parameters
    ).inNamespace(spec.text("namespace"))
  }

  // MARK: Revocation

  /// Errors don't keep the object: its leases end at the latest with their time.
  func cleanUp() throws(Interruption) {
    try retirement.performNow()
    if lease.id.isEmpty { return }
    do throws(Interruption) { try revokeOrThrow(lease.id) } catch {
      // Without the right to revoke a lease, its token can still go.
      let login = resource.status.object("vaultClientMeta").text("cacheKey")
      if case .server(.refused(403, _)) = error, try attempt.logOut(id: login) { return }
      try attempt.reportUnrevoked("the lease", error)
    }
  }

  private func revoke(_ lease: String) throws(Interruption) {
    do throws(Interruption) { try revokeOrThrow(lease) } catch {
      try attempt.reportUnrevoked("the replaced lease", error)
    }
  }

  private func revokeOrThrow(_ lease: String) throws(Interruption) {
    try delivery.withCurrentLogin { (login) throws(Interruption) in
      try attempt.revoke(lease: lease, login: login, namespace: spec.text("namespace"))
    }
  }
}
