internal import Primitives

/// Limits the repairs of a Secret that need a new credential, as when another tool keeps changing the Secret.
///
/// `RestartBrake` cannot help here: the workloads have to restart for each new credential, because nobody renews the
/// old one. So the repair itself waits, and the workloads keep the credential that they have.
package struct RepairLimit {
  private let attempt: Attempt

  package init(_ attempt: Attempt) { self.attempt = attempt }

  package var isReached: Bool { attempt.memory.repairs.fullUntil(at: attempt.now) != nil }

  package func count() { attempt.memory.repairs.add(attempt.now) }

  /// Returns the failure of a repair that has to wait, and schedules the next attempt.
  package func postpone() -> Interruption {
    if let end = attempt.memory.repairs.fullUntil(at: attempt.now) { attempt.lookAgain(at: end) }
    return .failed(
      reason: RestartBrake.reason,
      "not repaired yet: the Secret needed three new credentials in ten minutes; look for a tool that changes it")
  }
}
