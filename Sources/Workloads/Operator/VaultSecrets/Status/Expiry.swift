internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import WorkloadAccess

/// The end of a VaultDynamicSecret's credential that has no lease: a certificate, or a SecretID with a TTL. A condition
/// records it, because the status has no field for it.
struct Expiry {
  static let conditionType: String = "Expiry"
  private static let start: String = "the credential ends at "

  private let end: Timestamp?
  /// Empty for other credentials than certificates.
  private let serial: String
  private let delivery: CredentialDelivery
  private let request: ServerRequest

  /// Nil if the credential has a lease, or no end.
  static func condition(for credential: CurrentCredential) -> Condition? {
    guard credential.lease.isEmpty, let end = credential.end else { return nil }
    return Condition(conditionType, true, reason: "NoLease", start + Timestamp(seconds: end.seconds).rfc3339)
  }

  /// Without the condition, as after another operator, the certificate in the Secret tells the end.
  init(_ delivery: CredentialDelivery, _ request: ServerRequest) throws(Interruption) {
    self.delivery = delivery
    self.request = request
    let resource = delivery.resource
    var leaf: IssuedLeaf?
    if CredentialPaths.issuesCertificates(request.path) {
      leaf = try resource.attempt.certificate(
        in: delivery.writer.destination.name, delivery: resource.status.text("secretMAC"))
    }
    let recorded = resource.object.condition(Self.conditionType)?.message.after(prefix: Self.start)
    end = recorded.flatMap { Timestamp(rfc3339: String($0)) } ?? leaf?.end
    serial = leaf?.serial ?? ""
  }

  /// Why the certificate must be replaced before its time; nil if nothing is wrong.
  func defect() throws(Interruption) -> SyncReason? {
    if serial.isEmpty { return nil }
    let state = try delivery.resource.attempt.inspect(
      CurrentCredential(serial: serial), of: request, in: delivery.writer.destination.name)
    return if case .ended(let reason) = state { reason } else { nil }
  }

  /// When to replace the credential: after `renewalPercent` of its life, as for a lease.
  func renewal(_ spec: JSONObject, issued: Timestamp) -> Timestamp? {
    guard let end else { return nil }
    // The clock was set back.
    if issued > delivery.resource.attempt.now + .minutes(1) { return delivery.resource.attempt.now }
    // A part of zero would issue certificates without a pause.
    let percent = min(90, max(10, spec["renewalPercent"]?.int64Value ?? 67))
    return issued + TimeSpan(nanoseconds: max(0, (end - issued).nanoseconds) / 100 * percent)
  }
}
