internal import Primitives

/// Limits the repairs of a Secret that need a new credential, as when another tool keeps changing the Secret.
///
/// `RestartBrake` cannot help here: the workloads have to restart for each new credential, because nobody renews the
/// old one. So the repair itself waits, and the workloads keep the credential that they have.
package struct RepairLimit {
  private static let key: String = "repair times"

  private let attempt: Attempt

  package init(_ attempt: Attempt) { self.attempt = attempt }

  private var recent: [Timestamp] {
    (attempt.memory[Self.key] ?? "").split(separator: " ").compactMap { Int64($0) }.map { Timestamp(seconds: $0) }
      .filter { $0 <= attempt.now && attempt.now - $0 < RestartBrake.window }
  }

  package var isReached: Bool { recent.count >= RestartBrake.maxRestarts }

  package func count() {
    attempt.memory[Self.key] = (recent + [attempt.now]).map { String($0.seconds) }.joined(separator: " ")
  }

  /// Returns the failure of a repair that has to wait, and schedules the next attempt.
  package func postpone() -> Interruption {
    if let first = recent.first { attempt.lookAgain(at: first + RestartBrake.window) }
    return .failed(
      reason: RestartBrake.reason,
      "not repaired yet: the Secret needed three new credentials in ten minutes; look for a tool that changes it")
  }
}
