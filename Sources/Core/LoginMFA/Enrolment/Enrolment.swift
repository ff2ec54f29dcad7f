internal import JSONText
package import OneTimePasswords
package import Primitives
internal import SecretMemory

/// A TOTP key that an entity shares with an authenticator app for one method. The parameters never change, even if the
/// method's settings do, because the app would not learn about it.
package struct Enrolment: Sendable, Equatable {
  package let key: OneTimePasswordKey
  package private(set) var used: UsedCounters

  package init(key: OneTimePasswordKey, used: UsedCounters = UsedCounters()) {
    self.key = key
    self.used = used
  }

  package enum VerificationResult: Sendable, Equatable {
    /// The passcode is correct. Contains the enrolment to store, in which the passcode is marked as used.
    case accepted(Enrolment)
    /// The passcode was used already. The next one is available after `wait`.
    case used(wait: TimeSpan)
    case wrong
  }

  /// Verifies a passcode. Spaces and tabs are ignored, because apps show digits in groups. All other characters must
  /// match, so that a used passcode cannot be repeated in a different spelling.
  package func verify(_ passcode: String, now: Timestamp) -> VerificationResult {
    let passcode = passcode.utf8.filter { $0 != UInt8(ascii: " ") && $0 != UInt8(ascii: "\t") }
    let counters = key.counters(of: String(decoding: passcode, as: UTF8.self), at: now)
    if counters.isEmpty { return .wrong }
    var next = self
    guard next.used.use(counters, at: now, under: key.parameters) else {
      let period = key.parameters.period.seconds
      return .used(wait: .seconds(period &- (max(0, now.seconds) % period)))
    }
    return .accepted(next)
  }
}

extension Enrolment {
  var bytes: [UInt8] {
    JSONText(
      [
        "key": .string(key.secret.withBytes { Hex.encode($0) }),
        "algorithm": .string(key.parameters.algorithm.rawValue), "digits": .int(key.parameters.digits.rawValue),
        "period": .int(key.parameters.period.seconds), "skew": .int(key.parameters.skew.rawValue),
        "used": .array(used.counters.map { .int($0) }),
      ] as JSONObject
    ).bytes
  }

  init?(bytes: [UInt8]) {
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited),
      let secret = record["key"]?.stringValue.flatMap(Hex.decode), !secret.isEmpty,
      let algorithm = record["algorithm"]?.stringValue.flatMap(OneTimePasswordParameters.Algorithm.init),
      let digits = record["digits"]?.int64Value.flatMap({ OneTimePasswordParameters.Digits(rawValue: Int($0)) }),
      let period = record["period"]?.int64Value,
      let skew = record["skew"]?.int64Value.flatMap({ OneTimePasswordParameters.Skew(rawValue: Int($0)) })
    else { return nil }
    let used = record["used"]?.arrayValue?.compactMap { $0.int64Value.flatMap(UInt64.init(exactly:)) } ?? []
    self.init(
      key: OneTimePasswordKey(
        secret: SecretBytes(copying: secret),
        parameters: OneTimePasswordParameters(
          algorithm: algorithm, digits: digits, period: .seconds(period), skew: skew)),
      used: UsedCounters(used))
  }
}
