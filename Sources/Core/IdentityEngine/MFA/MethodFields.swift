internal import EngineAPI
internal import JSONText
internal import LoginMFA
internal import OneTimePasswords
internal import Primitives
internal import SecretMemory

/// The fields of each type of MFA method, and the validation of their values.
enum MethodFields {
  static let methodID = Field.string("method_id", "The id of the method.")
  static let name = Field.string("method_name", "A unique name, which clients can use instead of the id.")

  static let issuer = Field.string("issuer", "Authenticator apps show it next to the code.", required: true)
  static let period = Field.duration("period", "How long a code is valid.")
  static let keySize = Field.int("key_size", "The length of new keys in bytes.")
  static let qrSize = Field.int("qr_size", "The width of the QR code in pixels. 0 for no QR code.")
  static let algorithm = Field.string("algorithm", "SHA1, SHA256 or SHA512.")
  static let digits = Field.int("digits", "The number of digits of a code: 6 or 8.")
  static let skew = Field.int("skew", "How many codes before and after the current one are accepted: 0 or 1.")
  static let maxAttempts = Field.int(
    "max_validation_attempts", "The number of consecutive wrong passcodes before a pause.")

  static let usernameFormat = Field.string(
    "username_format", "The template that maps an entity to a username of the service.")
  static let secretKey = Field.string("secret_key", "Duo's secret key.", required: true, secret: true)
  static let integrationKey = Field.string("integration_key", "Duo's integration key.", required: true)
  static let hostname = Field.string("api_hostname", "The host name of Duo's API.", required: true)
  static let pushInfo = Field.string("push_info", "Additional information in Duo's push notifications.")
  static let usesPasscode = Field.bool("use_passcode", "Whether users enter a Duo passcode.")

  static let organisation = Field.string("org_name", "The name of the Okta organisation.", required: true)
  static let token = Field.string("api_token", "A token for Okta's API.", required: true, secret: true)
  static let baseURL = Field.string("base_url", "The domain of Okta's API.")
  static let primaryEmail = Field.bool(
    "primary_email", "Whether only the primary email address of an account can be the username.")

  static let file = Field.string(
    "settings_file_base64", "PingID's settings file, in base64.", required: true, secret: true)

  static func all(_ kind: MFAMethod.Kind) -> [FieldDescription] {
    let typeFields =
      switch kind {
      case .totp:
        [
          issuer.description, period.description, keySize.description, qrSize.description, algorithm.description,
          digits.description, skew.description, maxAttempts.description,
        ]
      case .duo:
        [
          usernameFormat.description, secretKey.description, integrationKey.description, hostname.description,
          pushInfo.description, usesPasscode.description,
        ]
      case .okta:
        [
          usernameFormat.description, organisation.description, token.description, baseURL.description,
          primaryEmail.description,
        ]
      case .pingid: [usernameFormat.description, file.description]
      }
    return [methodID.description, name.description] + typeFields
  }

  // MARK: Reading

  /// The settings in a request. Fields that are not sent get their default again, so the same request always gives the
  /// same settings. Only the username format is kept.
  static func settings(
    _ kind: MFAMethod.Kind, _ call: Call, replacing existing: MFAMethod.Settings?
  ) throws -> MFAMethod.Settings {
    let format = try call[usernameFormat] ?? existing?.usernameFormat ?? ""
    return switch kind {
    case .totp: .totp(try totp(call))
    case .duo: .duo(try duo(call, usernameFormat: format))
    case .okta: .okta(try okta(call, usernameFormat: format))
    case .pingid: .pingID(try pingID(call, usernameFormat: format))
    }
  }

  private static func totp(_ call: Call) throws -> TOTPSettings {
    var totp = TOTPSettings()
    if let value = try call[issuer] { totp.issuer = value }
    if let value = try call[keySize] { totp.keySize = value }
    if let value = try call[qrSize] { totp.qrSize = value }
    if let value = try call[maxAttempts] { totp.maxAttempts = value == 0 ? TOTPSettings().maxAttempts : value }
    totp.parameters = try parameters(call, totp.parameters)
    try require(!totp.issuer.isEmpty, "issuer must be set")
    try require(totp.issuer.utf8.count <= 256, "issuer can have at most 256 bytes")
    try require(totp.keySize > 0, "key_size must be greater than zero")
    // RFC 4226, R6, requires at least 16 bytes, but keys with 10 bytes are common.
    try require((10...128).contains(totp.keySize), "key_size must be between 10 and 128")
    try require((0...2000).contains(totp.qrSize), "qr_size must be between 0 and 2000")
    try require(totp.maxAttempts > 0, "max_validation_attempts must be greater than zero")
    try require(totp.maxAttempts <= 100, "max_validation_attempts must be between 1 and 100")
    return totp
  }

  private static func parameters(
    _ call: Call, _ defaults: OneTimePasswordParameters
  ) throws -> OneTimePasswordParameters {
    var algorithm = defaults.algorithm
    if let value = try call[Self.algorithm], !value.isEmpty {
      guard let parsed = OneTimePasswordParameters.Algorithm(rawValue: value) else {
        throw EngineError.invalid("unrecognized algorithm")
      }
      algorithm = parsed
    }
    var digits = defaults.digits
    if let value = try call[Self.digits] {
      guard let parsed = Int(exactly: value).flatMap(OneTimePasswordParameters.Digits.init) else {
        throw EngineError.invalid("digits can only be 6 or 8")
      }
      digits = parsed
    }
    var skew = defaults.skew
    if let value = try call[Self.skew] {
      guard let parsed = Int(exactly: value).flatMap(OneTimePasswordParameters.Skew.init) else {
        throw EngineError.invalid("skew must be 0 or 1")
      }
      skew = parsed
    }
    let period = try call[Self.period]?.seconds ?? defaults.period.seconds
    let longest = OneTimePasswordParameters.maximumPeriodSeconds
    try require(period > 0, "period must be greater than zero")
    try require(period <= longest, "period can only be up to \(longest) seconds")
    return OneTimePasswordParameters(algorithm: algorithm, digits: digits, period: .seconds(period), skew: skew)
  }

  private static func duo(_ call: Call, usernameFormat: String) throws -> DuoSettings {
    var duo = DuoSettings()
    duo.usernameFormat = usernameFormat
    if let value = try call[secretKey] { duo.secretKey = SecretBytes(copying: Array(value.utf8)) }
    if let value = try call[integrationKey] { duo.integrationKey = value }
    if let value = try call[hostname] { duo.hostname = value }
    if let value = try call[pushInfo] { duo.pushInfo = value }
    if let value = try call[usesPasscode] { duo.usesPasscode = value }
    try require(duo.secretKey.count > 0, "secret_key is empty")
    try require(!duo.integrationKey.isEmpty, "integration_key is empty")
    try require(!duo.hostname.isEmpty, "api_hostname is empty")
    return duo
  }

  private static func okta(_ call: Call, usernameFormat: String) throws -> OktaSettings {
    var okta = OktaSettings()
    okta.usernameFormat = usernameFormat
    if let value = try call[organisation] { okta.organisation = value }
    if let value = try call[token] { okta.token = SecretBytes(copying: Array(value.utf8)) }
    if let value = try call[baseURL] { okta.baseURL = value }
    if let value = try call[primaryEmail] { okta.primaryEmail = value }
    try require(!okta.organisation.isEmpty, "org_name must be set")
    try require(okta.token.count > 0, "api_token must be set")
    return okta
  }

  private static func pingID(_ call: Call, usernameFormat: String) throws -> PingIDSettings {
    var ping = PingIDSettings()
    ping.usernameFormat = usernameFormat
    if let value = try call[file] {
      guard let bytes = try? Base64.decode(value) else {
        throw EngineError.invalid("settings_file_base64 is not base64")
      }
      ping.file = SecretBytes(copying: bytes)
    }
    try require(ping.file.count > 0, "settings_file_base64 is empty")
    try require(ping.properties["idp_url"] != nil, "the settings file has no idp_url")
    return ping
  }

  private static func require(_ condition: Bool, _ message: String) throws(EngineError) {
    if !condition { throw .invalid(message) }
  }
}

extension MFAMethod.Settings {
  fileprivate var usernameFormat: String {
    switch self {
    case .totp: ""
    case .duo(let duo): duo.usernameFormat
    case .okta(let okta): okta.usernameFormat
    case .pingID(let ping): ping.usernameFormat
    }
  }
}
