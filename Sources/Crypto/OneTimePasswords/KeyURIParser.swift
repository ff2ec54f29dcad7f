package import Primitives
internal import SecretMemory

/// Why a text is not a valid `otpauth` URI. Contains the invalid part's name, but never its value.
package enum KeyURIError: Error, Sendable, Equatable {
  /// The text does not start with `otpauth://totp/`, or contains an invalid escape sequence.
  case invalidURI
  case tooLong
  case noSecret
  /// The secret is not valid base32. Contains the offset of the first invalid byte.
  case secret(Base32.Corrupt)
  case algorithm
  case digits
  case digitsNotANumber
  case period
  case periodTooLong
  case periodNotANumber
}

extension KeyURI {
  /// The maximum length of a URI, in bytes.
  package static let maximumBytes = 4096

  /// Parses an `otpauth` URI. Missing parameters get their value from `defaults`. The issuer in the query has priority
  /// over the one in the label.
  package init(
    parsing text: String, defaults: OneTimePasswordParameters = OneTimePasswordParameters()
  ) throws(KeyURIError) {
    guard text.utf8.count <= Self.maximumBytes else { throw .tooLong }
    let bytes = text.utf8[...]
    let prefix = "otpauth://totp/"
    guard bytes.count > prefix.utf8.count,
      String(decoding: bytes.prefix(prefix.utf8.count), as: UTF8.self).lowercased() == prefix
    else { throw .invalidURI }
    let rest = bytes.dropFirst(prefix.utf8.count).prefix { $0 != UInt8(ascii: "#") }
    let label = rest.prefix { $0 != UInt8(ascii: "?") }
    guard let labelText = PercentEncoding.decode(label) else { throw .invalidURI }
    let query = try Self.query(rest.dropFirst(label.count + 1))

    let parts = labelText.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
    let account = parts.last.map { String($0.drop { $0 == " " }) } ?? ""
    let labelIssuer = parts.count == 2 ? String(parts[0]) : ""
    // Both are parsed before their values are checked, because Vault reports errors in this order.
    let period = try Self.number(query["period"], .periodNotANumber)
    let digits = try Self.number(query["digits"], .digitsNotANumber)
    let parameters = OneTimePasswordParameters(
      algorithm: try Self.algorithm(query["algorithm"]) ?? defaults.algorithm,
      digits: try Self.digits(digits) ?? defaults.digits, period: try Self.period(period) ?? defaults.period,
      skew: defaults.skew)
    let secret = try Self.secret(query["secret"] ?? "")
    self.init(
      issuer: query["issuer"].flatMap { $0.isEmpty ? nil : $0 } ?? labelIssuer, accountName: account,
      key: OneTimePasswordKey(secret: SecretBytes(copying: secret), parameters: parameters))
  }

  /// The first of several parameters with the same name is used.
  private static func query(_ bytes: Substring.UTF8View) throws(KeyURIError) -> StringMap<String> {
    var members: StringMap<String> = [:]
    for member in bytes.split(separator: UInt8(ascii: "&")) {
      let name = member.prefix { $0 != UInt8(ascii: "=") }
      let value = member.dropFirst(name.count + 1)
      guard let name = PercentEncoding.decode(name, plusIsSpace: true),
        let value = PercentEncoding.decode(value, plusIsSpace: true)
      else { throw .invalidURI }
      if members[name] == nil { members[name] = value }
    }
    return members
  }

  private static func algorithm(_ text: String?) throws(KeyURIError) -> OneTimePasswordParameters.Algorithm? {
    guard let text, !text.isEmpty else { return nil }
    guard let algorithm = OneTimePasswordParameters.Algorithm(rawValue: text.uppercased()) else { throw .algorithm }
    return algorithm
  }

  private static func number(_ text: String?, _ error: KeyURIError) throws(KeyURIError) -> Int64? {
    guard let text, !text.isEmpty else { return nil }
    guard let number = Int64(text) else { throw error }
    return number
  }

  private static func digits(_ number: Int64?) throws(KeyURIError) -> OneTimePasswordParameters.Digits? {
    guard let number else { return nil }
    guard let digits = OneTimePasswordParameters.Digits(rawValue: Int(clamping: number)) else { throw .digits }
    return digits
  }

  private static func period(_ seconds: Int64?) throws(KeyURIError) -> TimeSpan? {
    guard let seconds else { return nil }
    if seconds <= 0 { throw .period }
    if seconds > OneTimePasswordParameters.maximumPeriodSeconds { throw .periodTooLong }
    return .seconds(seconds)
  }

  private static func secret(_ text: String) throws(KeyURIError) -> [UInt8] {
    // Ignores spaces, because secrets are often written in groups of four characters.
    let letters = String(decoding: text.utf8.filter { $0 != 0x20 }, as: UTF8.self)
    if letters.isEmpty { throw .noSecret }
    do { return try Base32.decode(letters) } catch { throw .secret(error) }
  }
}
