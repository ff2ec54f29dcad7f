internal import EngineAPI
internal import JSONText
internal import PluginAPI
internal import Primitives
internal import Protobuf

/// Converts between the SDK's message `Secret` and a lease.
extension PluginSecretRecord {
  /// The lease with what a result has changed; nil if that has no secret.
  func lease(after result: BackendResult) throws -> LeaseRequest? {
    guard let secret = try result.response?.message(1) else { return nil }
    let terms = try secret.message(1)
    var record = self
    record.internalData = try secret.object(2) ?? internalData
    // Most renewals return no data, and the revocation may still need the first.
    if let data = result.data, !data.isEmpty { record.response = data }
    var lease = LeaseRequest(
      kind: Self.leaseKind, internalData: record.stored, ttl: terms?.duration(1) ?? .zero,
      maxTTL: terms?.duration(5) ?? .zero, renewable: terms?.bool(2) ?? false)
    lease.needsWaitingClient = true
    return lease
  }

  /// - Parameter operation: `renew` or `revoke`.
  func request(
    _ operation: String, for lease: LeaseRequest, increment: TimeSpan = .zero, now: Timestamp
  ) -> BackendRequest {
    var request = BackendRequest(operation, path: path, data: response ?? [:])
    let secret = ProtobufWriter { secret in
      secret.leaseTerms(
        ttl: lease.ttl, maxTTL: lease.maxTTL, isRenewable: lease.renewable, increment: increment,
        issued: lease.issued ?? now)
      secret.bytes(2, JSONText(internalData).bytes)
    }
    request.subject = (6, secret)
    return request
  }
}

extension ProtobufWriter {
  /// Writes the SDK's message `LeaseOptions`, which is the first field of a secret and of a login.
  mutating func leaseTerms(ttl: TimeSpan, maxTTL: TimeSpan, isRenewable: Bool, increment: TimeSpan, issued: Timestamp) {
    message(1) { terms in
      terms.int(1, ttl.nanoseconds)
      terms.bool(2, isRenewable)
      terms.int(3, increment.nanoseconds)
      terms.time(4, issued)
      terms.int(5, maxTTL.nanoseconds)
    }
  }
}
