internal import Primitives

/// Stops restarts that bring no new secret, as when another tool keeps changing the Secret and each repair restarts its
/// workloads. Its state is the attempt's memory.
struct RestartBrake {
  static let reason: String = "RolloutRestartStopped"
  static let message: String =
    "not restarted: there were three restarts in ten minutes without a new secret; look for a tool that changes the "
    + "Secret. The next new secret restarts the workloads"

  let attempt: Attempt
  /// Identifies what the Secret is made of.
  let inputs: String

  /// Whether the last restart was for the same inputs.
  var isRepetition: Bool { attempt.memory.restarts?.inputs == inputs }

  /// Counts a request for a restart, and returns whether it may happen. Refused ones count, too, so the brake holds for
  /// as long as the cause lasts.
  func admits(at now: Timestamp) -> Bool {
    var times = (isRepetition ? attempt.memory.restarts?.times : nil) ?? RecentTimes()
    let hasRoom = times.fullUntil(at: now) == nil
    times.add(now)
    attempt.memory.restarts = (inputs, times)
    return hasRoom
  }
}
