internal import Consensus
internal import Primitives

/// What a node knows from its contact with the other members: their clocks, and why it cannot reach them. Uptimes are
/// monotonic nanoseconds.
struct PeerContacts: Sendable {
  private struct Failure {
    var cause: String
    let since: UInt64
    var last: UInt64
  }

  private var clocks: [NodeID: (time: Timestamp, uptime: UInt64)] = [:]
  private var failures: [NodeID: Failure] = [:]

  private static func span(from start: UInt64, to end: UInt64) -> TimeSpan {
    TimeSpan(nanoseconds: Int64(truncatingIfNeeded: end &- start))
  }

  // MARK: Clocks

  mutating func note(_ time: Timestamp, of node: NodeID, uptime: UInt64) { clocks[node] = (time, uptime) }

  /// The time since the node's clock was last reported.
  func silence(of node: NodeID, uptime: UInt64) -> TimeSpan? {
    clocks[node].map { Self.span(from: $0.uptime, to: uptime) }
  }

  /// What the node's clock shows now; nil if it is not in contact.
  func clock(of node: NodeID, uptime: UInt64) -> Timestamp? {
    guard let age = silence(of: node, uptime: uptime), age < Heartbeats.timeout else { return nil }
    return clocks[node].map { $0.time + age }
  }

  // MARK: Failures

  /// - Parameter failure: nil if the node was reached.
  /// - Returns: true if the outcome differs from the one before.
  mutating func note(failure: String?, of node: NodeID, uptime: UInt64) -> Bool {
    let before = failures[node]
    failures[node] = failure.map { Failure(cause: $0, since: before?.since ?? uptime, last: uptime) }
    return before?.cause != failure
  }

  /// Why attempts to reach the node have failed for some time. Followers do not call each other, so an old failure says
  /// nothing.
  func failure(of node: NodeID, uptime: UInt64) -> String? {
    guard let failure = failures[node], Self.span(from: failure.since, to: failure.last) >= Heartbeats.timeout,
      Self.span(from: failure.last, to: uptime) < .seconds(40)
    else { return nil }
    return failure.cause
  }
}
