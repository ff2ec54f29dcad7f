package import Primitives

/// Decides when to renew something that the server granted for a limited time, such as a token or a lease, and when to
/// replace it because it cannot be renewed any longer.
package struct RenewalSchedule: Sendable {
  package enum Plan: Sendable, Equatable {
    case renew(at: Timestamp)
    case replace(at: Timestamp)
    /// It has no end.
    case nothing

    package var time: Timestamp? {
      switch self {
      case .renew(let time), .replace(let time): time
      case .nothing: nil
      }
    }
  }

  /// Parts of the TTL in per cent. The exact time is random, so that many clients do not return at the same moment.
  private static let renewal: ClosedRange<Int64> = 60...67
  private let replacement: ClosedRange<Int64>
  private let random: RandomSource
  /// When it ends. Nil if it has no end.
  package private(set) var expiry: Timestamp?
  /// The longest time that the server has granted at once.
  private var fullTTL = TimeSpan.zero

  /// - Parameter replacement: when to replace something that is not renewable, in per cent of its TTL.
  package init(replacement: ClosedRange<Int64> = 80...90, random: RandomSource) {
    self.replacement = replacement
    self.random = random
  }

  /// For a new grant, or for the same one after it was renewed.
  /// - Parameter ttl: zero for no end.
  package mutating func plan(ttl: TimeSpan, isRenewable: Bool, isNew: Bool, at now: Timestamp) -> Plan {
    if isNew { fullTTL = .zero }
    guard ttl > .zero else {
      expiry = nil
      return .nothing
    }
    expiry = now + ttl
    // A renewal that grants less than before means that the maximum TTL is near.
    let isEnding = ttl.nanoseconds < fullTTL.nanoseconds / 10 * 9
    fullTTL = max(fullTTL, ttl)
    if isRenewable && !isEnding { return .renew(at: now + part(ttl, Self.renewal)) }
    return .replace(at: now + part(ttl, isEnding ? Self.renewal : replacement))
  }

  private func part(_ span: TimeSpan, _ bounds: ClosedRange<Int64>) -> TimeSpan {
    let width = UInt64(max(0, span.nanoseconds / 100 &* (bounds.upperBound - bounds.lowerBound)))
    return TimeSpan(
      nanoseconds: span.nanoseconds / 100 &* bounds.lowerBound &+ Int64(clamping: random.below(width + 1)))
  }
}
