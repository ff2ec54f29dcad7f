internal import Primitives

/// Stops restarts that bring no new secret, as when another tool keeps changing the Secret and each repair restarts its
/// workloads. Its state is the attempt's memory.
struct RestartBrake {
  static let reason: String = "RolloutRestartStopped"
  static let message: String =
    "not restarted: there were three restarts in ten minutes without a new secret; look for a tool that changes the "
    + "Secret. The next new secret restarts the workloads"
  static let maxRestarts: Int = 3
  static let window: TimeSpan = .minutes(10)
  private static let inputsKey: String = "restart inputs"
  private static let timesKey: String = "restart times"

  let attempt: Attempt
  /// Identifies what the Secret is made of.
  let inputs: String

  /// Whether the last restart was for the same inputs.
  var isRepetition: Bool { attempt.memory[Self.inputsKey] == inputs }

  /// Counts a request for a restart, and returns whether it may happen. Refused ones count, too, so the brake holds for
  /// as long as the cause lasts.
  func admits(at now: Timestamp) -> Bool {
    let stored = isRepetition ? attempt.memory[Self.timesKey] ?? "" : ""
    let recent = stored.split(separator: " ").compactMap { Int64($0) }.filter {
      now - Timestamp(seconds: $0) < Self.window
    }
    attempt.memory[Self.inputsKey] = inputs
    attempt.memory[Self.timesKey] = (recent + [now.seconds]).suffix(Self.maxRestarts).map { String($0) }
      .joined(separator: " ")
    return recent.count < Self.maxRestarts
  }
}
