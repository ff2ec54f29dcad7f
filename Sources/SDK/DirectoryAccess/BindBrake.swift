internal import Primitives
internal import SecretMemory

/// Keeps a mount from repeating a login that its directory has refused, because directories lock accounts for that. A
/// state machine without a clock.
struct BindBrake: Sendable {
  /// After each refusal. The first hour has four attempts, and the usual policies lock at the fifth.
  private static let pauses: [TimeSpan] = [.zero, .minutes(1), .minutes(15), .hours(1)]

  private var refused: (name: String, passwords: [SecretBytes], time: Timestamp, count: Int)?

  /// - Parameter passwords: all that the login would try.
  func permits(_ name: String, _ passwords: [SecretBytes], now: Timestamp) -> Bool {
    guard let refused, refused.name == name, refused.passwords == passwords, refused.time <= now else { return true }
    return now - refused.time >= Self.pauses[min(refused.count, Self.pauses.count) - 1]
  }

  mutating func noteRefusal(_ name: String, _ passwords: [SecretBytes], now: Timestamp) {
    let earlier = refused.map { $0.name == name && $0.passwords == passwords ? $0.count : 0 } ?? 0
    refused = (name, passwords, now, earlier + 1)
  }

  mutating func release() { refused = nil }
}
