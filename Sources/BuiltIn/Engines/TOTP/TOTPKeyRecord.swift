internal import EngineAPI
internal import JSONText
internal import OneTimePasswords
internal import Primitives
internal import SecretMemory
internal import StorageAPI

/// The stored record of a key.
struct TOTPKeyRecord: Record {
  static let damaged = StoreError.damaged(
    "a TOTP key's record cannot be read: write the key again or restore a snapshot")
  static let maximumTextBytes: Int = 512
  static let noPeriod: String = "the period value must be greater than zero"
  static let periodTooLong: String = "the period value can only be up to a day"

  var issuer: String = ""
  var accountName: String = ""
  private var period: TimeSpan = .seconds(30)
  private var algorithm: String = "SHA1"
  private var digits: Int64 = 6
  private var skew: Int64 = 1
  private var secret: SecretBytes = SecretBytes(copying: [UInt8]())

  static let schema: RecordSchema<TOTPKeyRecord> = RecordSchema("a TOTP key", durations: .seconds) { key in
    func text(_ path: WritableKeyPath<TOTPKeyRecord, String>, _ name: String, _ help: String) {
      key.field(path, name, help).freeText()
        .checked("the \(name) value is longer than \(maximumTextBytes) bytes") { $0.utf8.count <= maximumTextBytes }
    }
    text(\.issuer, "issuer", "The service to which the account belongs. Required for generated keys.")
    text(\.accountName, "account_name", "The name of the account. Required for generated keys.")
    key.field(\.period, "period", "How long a password is valid. The default is 30 seconds, and the maximum 24 hours.")
      .essential()
      .checked(noPeriod) { $0.seconds > 0 }
      .checked(periodTooLong) { $0.seconds <= OneTimePasswordParameters.maximumPeriodSeconds }
    key.field(\.algorithm, "algorithm", "SHA1 (default), SHA256 or SHA512. Many apps support only SHA1.").essential()
    key.field(\.digits, "digits", "The number of digits of a password: 6 (default) or 8.").essential()
    key.field(\.skew, "skew", "How many periods before and after the current one are accepted: 0 or 1 (default).")
      .shown(.never).essential()
    key.state(\.secret, "secret").essential().stored(
      encode: { secret in .string(secret.withBytes { Base64.encode($0) }) },
      decode: { json in json.stringValue.flatMap { try? SecretBytes(copying: Base64.decode($0)) } })
    key.rule { key, _ in _ = try key.parameters() }
  }

  init() {}

  init(_ uri: KeyURI) {
    issuer = uri.issuer
    accountName = uri.accountName
    period = uri.key.parameters.period
    algorithm = uri.key.parameters.algorithm.rawValue
    digits = Int64(uri.key.parameters.digits.rawValue)
    skew = Int64(uri.key.parameters.skew.rawValue)
    secret = uri.key.secret
  }

  func key() throws(StoreError) -> OneTimePasswordKey {
    guard let parameters = try? parameters() else { throw Self.damaged }
    return OneTimePasswordKey(secret: secret, parameters: parameters)
  }

  func parameters() throws(EngineError) -> OneTimePasswordParameters {
    guard let algorithm = OneTimePasswordParameters.Algorithm(rawValue: algorithm) else {
      throw .invalid("the algorithm value is not valid")
    }
    guard let digits = OneTimePasswordParameters.Digits(rawValue: Int(clamping: digits)) else {
      throw .invalid("the digits value can only be 6 or 8")
    }
    guard let skew = OneTimePasswordParameters.Skew(rawValue: Int(clamping: skew)) else {
      throw .invalid("the skew value must be 0 or 1")
    }
    return OneTimePasswordParameters(algorithm: algorithm, digits: digits, period: period, skew: skew)
  }
}

extension UsedCounters {
  init(record: [UInt8]) throws(StoreError) {
    guard let counters = (try? JSONParser.parse(record))?.arrayValue else { throw TOTPKeyRecord.damaged }
    self.init(counters.compactMap { $0.int64Value.map(UInt64.init(clamping:)) })
  }

  var record: [UInt8] { JSONText(JSONValue.array(counters.map { .int(Int64(clamping: $0)) })).bytes }
}
