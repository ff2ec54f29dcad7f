package import Primitives

/// The parameters that the server and the authenticator app share, in addition to the secret.
package struct OneTimePasswordParameters: Sendable, Equatable {
  /// The hash function of the HMAC, with its name in `otpauth` URLs.
  package enum Algorithm: String, Sendable, CaseIterable {
    case sha1 = "SHA1"
    case sha256 = "SHA256"
    case sha512 = "SHA512"
  }

  /// The number of digits of a password.
  package enum Digits: Int, Sendable, CaseIterable {
    case six = 6
    case eight = 8

    /// The smallest number with more digits.
    var bound: UInt32 {
      switch self {
      case .six: 1_000_000
      case .eight: 100_000_000
      }
    }
  }

  /// How many periods before and after the current one are accepted, to tolerate differences between clocks.
  package enum Skew: Int, Sendable, CaseIterable {
    case none = 0
    case one = 1
  }

  /// One day. A password with a longer period would hardly be a one-time password.
  package static let maximumPeriodSeconds: Int64 = 86_400

  package var algorithm: Algorithm
  package var digits: Digits
  package var skew: Skew
  /// How long a password is valid, in whole seconds, at least one.
  package private(set) var period: TimeSpan

  /// A `period` below one second becomes one second.
  package init(
    algorithm: Algorithm = .sha1, digits: Digits = .six, period: TimeSpan = .seconds(30), skew: Skew = .one
  ) {
    self.algorithm = algorithm
    self.digits = digits
    self.period = .seconds(max(1, period.seconds))
    self.skew = skew
  }

  /// The number of the period since the epoch (RFC 6238, section 4.2).
  package func counter(at time: Timestamp) -> UInt64 { UInt64(max(0, time.seconds) / period.seconds) }

  /// The counters whose passwords are accepted at that time, lowest first.
  package func counters(around time: Timestamp) -> ClosedRange<UInt64> {
    let counter = counter(at: time)
    let skew = UInt64(skew.rawValue)
    return (counter - min(skew, counter))...(counter + skew)
  }
}
