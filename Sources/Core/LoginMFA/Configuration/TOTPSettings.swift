package import EngineAPI
package import JSONText
package import OneTimePasswords
internal import Primitives

/// The settings for new enrolments. Existing enrolments keep their parameters.
package struct TOTPSettings: Record, Equatable {
  package var issuer = ""
  package var parameters = OneTimePasswordParameters()
  package var keySize: Int64 = 20
  package var qrSize: Int64 = 200
  package var maxAttempts: Int64 = 5

  package init() {}

  private var period: TimeSpan {
    get { parameters.period }
    set {
      parameters = OneTimePasswordParameters(
        algorithm: parameters.algorithm, digits: parameters.digits, period: newValue, skew: parameters.skew)
    }
  }

  package static let schema: RecordSchema<TOTPSettings> = RecordSchema("an MFA method", durations: .seconds) { totp in
    let longest = OneTimePasswordParameters.maximumPeriodSeconds
    totp.field(\.issuer, "issuer", "Authenticator apps show it next to the code.").required("issuer must be set")
      .checked("issuer can have at most 256 bytes") { $0.utf8.count <= 256 }
    totp.field(\.period, "period", "How long a code is valid.")
      .checked("period must be greater than zero") { $0.seconds > 0 }
      .checked("period can only be up to \(longest) seconds") { $0.seconds <= longest }
    // RFC 4226, R6, requires at least 16 bytes, but keys with 10 bytes are common.
    totp.field(\.keySize, "key_size", "The length of new keys in bytes.")
      .checked("key_size must be greater than zero") { $0 > 0 }
      .within(10...128, "key_size must be between 10 and 128")
    totp.field(\.qrSize, "qr_size", "The width of the QR code in pixels. 0 for no QR code.")
      .within(0...2000, "qr_size must be between 0 and 2000")
    totp.field(\.parameters.algorithm, "algorithm", "SHA1, SHA256 or SHA512.")
      .unknownChoice { _ in "unrecognized algorithm" }.essential()
    totp.field(\.parameters.digits, Field.int("digits", "The number of digits of a code: 6 or 8.")) {
      try .numbered($0, or: "digits can only be 6 or 8")
    }
    totp.field(
      \.parameters.skew, Field.int("skew", "How many codes before and after the current one are accepted: 0 or 1.")
    ) { try .numbered($0, or: "skew must be 0 or 1") }
    totp.field(
      \.maxAttempts, "max_validation_attempts",
      """
      The number of consecutive wrong passcodes before a pause. 5 by default, counted across logins. The pause \
      lasts one period, and doubles each time up to 15 minutes, until a passcode is correct. Anyone who knows the \
      password can cause it, and `admin-destroy` does not lift it.
      """
    )
    .ignoredIfEmpty().atLeast(0, "max_validation_attempts must be greater than zero")
    .atMost(100, "max_validation_attempts must be between 1 and 100")
  }
}

extension OneTimePasswordParameters.Algorithm: Choice {}
extension OneTimePasswordParameters.Digits: NumberedCase {}
extension OneTimePasswordParameters.Skew: NumberedCase {}

/// An enum that is stored and shown as its number.
package protocol NumberedCase: RecordValue, RawRepresentable where RawValue == Int {}

extension NumberedCase {
  package static func decoded(_ json: JSONValue, _ units: StoredUnits) -> Self? {
    Int.decoded(json, units).flatMap { Self(rawValue: $0) }
  }
  package var shown: JSONValue { .int(rawValue) }

  fileprivate static func numbered(_ number: Int64, or message: String) throws -> Self {
    guard let value = Self(rawValue: Int(clamping: number)) else { throw EngineError.invalid(message) }
    return value
  }
}
