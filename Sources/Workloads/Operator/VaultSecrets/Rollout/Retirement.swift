internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation

/// Revokes the replaced credentials of a resource that sets `revoke`, once the rollout restart has finished and no pod
/// uses them. Until then, a condition in the resource's status lists them, so they survive a restart of the operator.
struct Retirement {
  static let conditionType: String = "Revocation"
  private static let start: String = "after the rollout: "
  /// The most credentials that can wait for revocation, because a condition's message has limited room. Older ones are
  /// dropped from the list, and expire by themselves.
  private static let maxPending: Int = 16

  let resource: SyncedResource
  /// Revokes a lease or a certificate, and reports a failure.
  let revoke: (String) throws(Interruption) -> Void

  /// The lease IDs or certificate serial numbers that wait for revocation.
  private var pending: [String] {
    guard let list = resource.object.condition(Self.conditionType)?.message.after(prefix: Self.start) else { return [] }
    return (try? JSONParser.parse(String(list)))?.arrayValue?.compactMap(\.stringValue) ?? []
  }

  /// Returns the status condition that adds a replaced credential to those that wait for revocation, to be stored with
  /// the record of the new credential. Returns nil if the credential is left to expire.
  func adding(_ id: String) -> Condition? {
    guard !id.isEmpty, resource.spec.flag("revoke") else { return nil }
    let list = JSONText(.strings(Array((pending + [id]).suffix(Self.maxPending)))).string
    return Condition(Self.conditionType, .unknown, reason: "RolloutRunning", Self.start + list)
  }

  func performIfDue() throws(Interruption) {
    if pending.isEmpty { return }
    if resource.spec.flag("revoke") {
      switch try RolloutRestart(resource).progress() {
      case .running: return resource.attempt.lookAgain(after: RolloutRestart.retryInterval)
      case .finished: try performNow()
      case .unknown(let target):
        let message = "the replaced credential is left to expire, because \(target) was not restarted and may use it"
        try resource.attempt.report(ObjectEvent(isWarning: true, reason: "RevocationSkipped", message: message))
      }
    }
    try resource.update(removing: Self.conditionType)
  }

  func performNow() throws(Interruption) { for id in pending { try revoke(id) } }
}
