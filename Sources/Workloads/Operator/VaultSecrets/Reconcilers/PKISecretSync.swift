internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation

/// One sync of a VaultPKISecret: issues a certificate if one is needed, and revokes replaced ones if the spec asks.
struct PKISecretSync {
  /// The condition that marks a certificate with a lease, because a VaultPKISecret's status has no field for that.
  private static let leasedType: String = "Leased"
  /// The ID of the token follows, because the CRD of the Vault Secrets Operator has no `vaultClientMeta` here.
  private static let leasedMessage: String = "the certificate has a lease, and is replaced before its login ends: "
  /// After these, there is nothing to revoke.
  private static let finalReasons: [SyncReason] = [.certificateRevoked, .issuerDeleted]

  private let resource: SyncedResource
  private let delivery: CredentialDelivery

  init(_ resource: SyncedResource) {
    self.resource = resource
    delivery = CredentialDelivery(resource)
  }

  private var attempt: Attempt { resource.attempt }
  private var spec: JSONObject { resource.spec }
  private var serial: String { resource.status.text("serialNumber") }
  private var retirement: Retirement { Retirement(resource: resource, revoke: revoke) }

  func run() throws(Interruption) -> AttemptOutcome {
    let request = PKISecretRequest.request(spec, try resource.login())
    resource.issuingRequest = request
    if let reason = try reason(request) {
      if let outcome = try delivery.outcomeIfOutdated("serialNumber") { return outcome }
      try replace(request, reason: reason)
    } else {
      try resource.succeed(["valid": true, "error": ""])
    }
    try retirement.performIfDue()
    attempt.lookAgain(after: max(.seconds(1), due - attempt.now))
    return attempt.refreshed(every: Attempt.defaultInterval)
  }

  /// Returns why the resource needs a new certificate, or nil if it needs none.
  private func reason(_ request: ServerRequest) throws(Interruption) -> SyncReason? {
    if delivery.needsAdoption, !serial.isEmpty, try generatesLeases(request) { return .otherLogin }
    try delivery.adopt(with: request.login) { data in
      !serial.isEmpty && data["serial_number"].map { $0.elementsEqual(serial.utf8) } ?? true
    }
    return try delivery.reason { () throws(Interruption) in try inspect(request) }
  }

  /// Whether the role's certificates have a lease, so that one of another operator is revoked when that operator's
  /// login ends. Its status does not tell. If the login may not read the role, only a further certificate does.
  private func generatesLeases(_ request: ServerRequest) throws(Interruption) -> Bool {
    let path = "\(spec.text("mount").trimming("/"))/roles/\(spec.text("role"))"
    var question = ServerRequest(request.login, "GET", path).inNamespace(request.namespace)
    question.isOptional = true
    do throws(Interruption) {
      if let flag = try attempt.sendUnexplained(question).data?["generate_lease"]?.boolValue { return flag }
    } catch {
      guard case .server(let failure) = error, [403, 404].contains(failure.status) else { throw error }
    }
    var trial = request
    trial.purpose = .leaseTrial
    let hasLease = !(try attempt.requestCredentials(trial).credential.lease.isEmpty)
    try attempt.revokeUndelivered()
    return hasLease
  }

  /// Returns why the current certificate must be replaced, or nil if it is valid and not yet due for renewal.
  private func inspect(_ request: ServerRequest) throws(Interruption) -> SyncReason? {
    var token = ""
    if let leased = resource.object.condition(Self.leasedType) {
      // A status can have the token only in `vaultClientMeta`.
      token =
        leased.message.after(prefix: Self.leasedMessage).map { String($0) }
        ?? resource.status.object("vaultClientMeta").text("id")
    }
    let credential = CurrentCredential(token: token, serial: serial)
    if case .ended(let reason) = try attempt.inspect(credential, of: request, in: delivery.writer.destination.name) {
      return reason
    }
    return due <= attempt.now ? .due : nil
  }

  /// When the certificate is due for renewal: `expiryOffset` before it expires. Without that offset, or if the
  /// certificate's lifetime is no longer than the offset, it is due after nine tenths of its lifetime.
  private var due: Timestamp {
    let end = Timestamp(seconds: resource.status["expiration"]?.int64Value ?? 0)
    let start = Timestamp(seconds: resource.status["lastRotation"]?.int64Value ?? 0)
    // An issue time in the future means that the clocks were ahead then, so replace the certificate now.
    if start > attempt.now + .minutes(5) { return attempt.now }
    if let offset = spec.duration("expiryOffset"), offset > .zero, offset < end - start { return end - offset }
    return end - TimeSpan(nanoseconds: max(0, (end - start).nanoseconds) / 10)
  }

  private func replace(_ request: ServerRequest, reason: SyncReason) throws(Interruption) {
    let transformation = try resource.transformation()
    let isFirst = delivery.isFirst && !delivery.writer.isOwned
    let delivered = try delivery.writer.check()
    var request = request
    if reason == .otherLogin { request.purpose = .foreignLease }
    let (response, credential) = try attempt.requestCredentials(request)
    let (expiration, digest) = try attempt.revokingOnFailure { () throws(Interruption) in
      guard let fields = response.data, let expiration = fields["expiration"]?.int64Value else {
        throw .failed(reason: "VaultClientError", "the response has no certificate")
      }
      var contents = try transformation.contents(
        fields: fields, raw: .object(fields), metadata: [:], of: resource.object, attempt)
      if contents["ca_chain"] != nil, !transformation.templateKeys.contains("ca_chain") {
        contents["ca_chain"] = Array(fields.texts("ca_chain").joined(separator: "\n").utf8)
      }
      if delivery.writer.destination.type == "kubernetes.io/tls" {
        contents = PKISecretRequest.addingTLSKeys(
          to: contents, of: fields, hasTemplates: !transformation.templateKeys.isEmpty,
          keepsAuthority: delivered?["ca.crt"] != nil)
      }
      let digest = delivery.digest(contents)
      _ = try delivery.writer.write(contents, digest: digest.data)
      return (expiration, digest)
    }
    if reason == .drift { delivery.noteRepair(hasNewCredential: true) }
    if !serial.isEmpty {
      let expiry = Timestamp(seconds: resource.status["expiration"]?.int64Value ?? attempt.now.seconds)
      attempt.noteReplaced(ValueSource(.certificate, serial), end: reason == .certificateRevoked ? attempt.now : expiry)
    }
    try attempt.report(
      ObjectEvent(
        reason: isFirst ? "SecretSynced" : "SecretRotated", message: "Secret synced, serial \(credential.serial)"))
    let hasLease = !credential.lease.isEmpty
    let leased = Condition(Self.leasedType, true, reason: "GeneratedLease", Self.leasedMessage + response.tokenID)
    try delivery.record(
      [
        "serialNumber": .string(credential.serial), "expiration": .int(expiration),
        "lastRotation": .int(attempt.now.seconds), "secretMAC": digest.text, "valid": true, "error": "",
        "vaultClientMeta": ["cacheKey": .string(request.login.id), "id": .string(response.tokenID)],
      ], [hasLease ? leased : nil, Self.finalReasons.contains(reason) ? nil : retirement.adding(serial)],
      removing: hasLease ? "" : Self.leasedType, hasChanged: !isFirst)
  }

  // MARK: Revocation

  func cleanUp() throws(Interruption) {
    if spec.flag("revoke"), !serial.isEmpty {
      try retirement.performNow()
      try revoke(serial)
    }
    let destination = Destination(resource.object)
    // Clear the Secret only if this resource has delivered a certificate. Otherwise the data is another resource's.
    guard spec.flag("clear"), !destination.isCreated, !serial.isEmpty else { return }
    guard var secret = try? attempt.get(.secret, destination.name) else { return }
    secret["data"] = nil
    _ = try? attempt.replace(.secret, secret)
  }

  /// Revokes a certificate. A failure only causes a warning Event, because the certificate expires by itself.
  private func revoke(_ serial: String) throws(Interruption) {
    do throws(Interruption) {
      try delivery.withCurrentLogin { (login) throws(Interruption) in
        try attempt.send(
          withCurrentLogin: login, "\(spec.text("mount").trimming("/"))/revoke", ["serial_number": .string(serial)],
          namespace: spec.text("namespace"))
      }
    } catch {
      try attempt.report(
        ObjectEvent(
          isWarning: true, reason: "CertificateRevocationError",
          message: "the certificate \(serial) was not revoked: \(error.description)"))
    }
  }
}
