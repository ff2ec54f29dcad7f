internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation

/// Revokes the replaced credentials of a resource with `revoke`, when no pod uses them any more. Until then a condition
/// lists them.
struct Retirement {
  static let conditionType: String = "Revocation"
  private static let start: String = "after the rollout: "
  /// A message has limited room. Older ones expire.
  private static let maxPending: Int = 16

  let resource: SyncedResource
  /// Revokes a lease or a certificate, and reports a failure.
  let revoke: (String) throws(Interruption) -> Void

  /// IDs of leases, or serial numbers.
  private var pending: [String] {
    guard let list = resource.object.condition(Self.conditionType)?.message.after(prefix: Self.start) else { return [] }
    return (try? JSONParser.parse(String(list)))?.arrayValue?.compactMap(\.stringValue) ?? []
  }

  /// The condition to store with the successor of a credential; nil if the credential expires.
  func adding(_ id: String) -> Condition? {
    guard !id.isEmpty, resource.spec.flag("revoke") else { return nil }
    let list = JSONText(.strings(Array((pending + [id]).suffix(Self.maxPending)))).string
    return Condition(Self.conditionType, .unknown, reason: "RolloutRunning", Self.start + list)
  }

  func performIfDue() throws(Interruption) {
    if pending.isEmpty { return }
    if resource.spec.flag("revoke") {
      guard try RolloutRestart(resource).isFinished() else {
        return resource.attempt.lookAgain(after: RolloutRestart.retryInterval)
      }
      try performNow()
    }
    try resource.update(removing: Self.conditionType)
  }

  func performNow() throws(Interruption) { for id in pending { try revoke(id) } }
}
