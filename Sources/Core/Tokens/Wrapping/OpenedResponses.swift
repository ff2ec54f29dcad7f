internal import Cryptography
internal import JSONText
internal import Primitives

/// When wrapped responses were opened, for as long as their tokens would have been valid. People who find a link used
/// want to know whether it was them.
///
/// It is in memory only: after a restart, a used token is as unknown as any other.
struct OpenedResponses {
  private struct Opening {
    var time: Timestamp
    var end: Timestamp
  }

  private var openings: [[UInt8]: Opening] = [:]
  private let limit: Int

  init(limit: Int = 16_384) { self.limit = limit }

  /// - Parameter end: when the token would have expired.
  mutating func record(_ token: String, now: Timestamp, end: Timestamp) {
    if openings.count >= limit { openings = openings.filter { $0.value.end > now } }
    if openings.count >= limit { openings.removeAll() }
    openings[Self.key(token)] = Opening(time: now, end: end)
  }

  func time(_ token: String, now: Timestamp) -> Timestamp? {
    openings[Self.key(token)].flatMap { $0.end > now ? $0.time : nil }
  }

  /// Tokens are never stored as they are.
  private static func key(_ token: String) -> [UInt8] { HashFunction.sha256.digest(of: Array(token.utf8)) }
}
