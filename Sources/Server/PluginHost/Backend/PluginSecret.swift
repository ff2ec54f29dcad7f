internal import EngineAPI
internal import JSONText
internal import Primitives
internal import Protobuf

/// A secret that a plugin has issued, with all that the plugin gets back to renew or revoke it.
///
/// All of it is in the lease's internal data, which programs without plugins keep when they rewrite a lease.
struct PluginSecret {
  private static let kind: String = "plugin"

  private let path: String
  private var internalData: JSONObject
  /// The data of the response. Some plugins find what to revoke only there.
  private var data: JSONObject

  /// The lease for the secret of a response; nil if it has none.
  static func lease(in result: BackendResult, path: String) throws -> LeaseRequest? {
    try PluginSecret(path: path, internalData: [:], data: [:]).lease(after: result)
  }

  /// The lease with what a response has changed; nil if that has no secret.
  func lease(after result: BackendResult) throws -> LeaseRequest? {
    guard let secret = try result.response?.message(1) else { return nil }
    let terms = try secret.message(1)
    let record: JSONObject = [
      "path": .string(path), "internal": .object(try secret.object(2) ?? internalData),
      "response": .object(result.data.flatMap { $0.isEmpty ? nil : $0 } ?? data),
    ]
    return LeaseRequest(
      kind: Self.kind, internalData: record, ttl: terms?.duration(1) ?? .zero, maxTTL: terms?.duration(5) ?? .zero,
      renewable: terms?.bool(2) ?? false)
  }

  /// - Parameter operation: `renew` or `revoke`.
  func request(
    _ operation: String, for lease: LeaseRequest, increment: TimeSpan = .zero, now: Timestamp
  ) -> BackendRequest {
    var request = BackendRequest(operation, path: path, data: data)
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

extension PluginSecret {
  init(_ lease: LeaseRequest) throws(EngineError) {
    let record = lease.internalData
    guard lease.kind == Self.kind, let path = record["path"]?.stringValue else {
      throw .invalid("the lease is not one of a plugin")
    }
    self.init(
      path: path, internalData: record["internal"]?.objectValue ?? [:], data: record["response"]?.objectValue ?? [:])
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
