internal import Cryptography
package import Primitives
package import SecretMemory

/// A shared secret with the parameters for its passwords. Passwords depend on a counter (HOTP, RFC 4226) or on the time
/// (TOTP, RFC 6238).
package struct OneTimePasswordKey: Sendable, Equatable {
  package let secret: SecretBytes
  package let parameters: OneTimePasswordParameters

  package init(secret: SecretBytes, parameters: OneTimePasswordParameters = OneTimePasswordParameters()) {
    self.secret = secret
    self.parameters = parameters
  }

  /// The password for a counter, with leading zeros (RFC 4226, section 5.3).
  package func password(counter: UInt64) -> String {
    let message = (0..<8).map { UInt8(truncatingIfNeeded: counter >> (56 - 8 * $0)) }
    let code = HMACKey(secret, hash: parameters.algorithm.hash).authenticate(message)
    let offset = Int((code.last ?? 0) & 15)
    let number = code.dropFirst(offset).prefix(4).reduce(UInt32(0)) { $0 << 8 | UInt32($1) } & 0x7FFF_FFFF
    let text = String(number % parameters.digits.bound)
    return String(repeating: "0", count: max(0, parameters.digits.rawValue - text.utf8.count)) + text
  }

  /// The password for a time.
  package func password(at time: Timestamp) -> String { password(counter: parameters.counter(at: time)) }

  /// The counters within the skew that match the password. Empty if it is wrong. Whitespace around the password is
  /// ignored. The time for the comparison does not depend on the result.
  ///
  /// Several counters can have the same password. Using it once uses up all of them (`UsedCounters`).
  package func counters(of password: String, at time: Timestamp) -> [UInt64] {
    let trimmed = password.trimmingASCIIWhitespace()
    return parameters.counters(around: time).filter { constantTimeEqual(self.password(counter: $0), trimmed) }
  }
}

extension OneTimePasswordParameters.Algorithm {
  var hash: HashFunction {
    switch self {
    case .sha1: .sha1
    case .sha256: .sha256
    case .sha512: .sha512
    }
  }
}
