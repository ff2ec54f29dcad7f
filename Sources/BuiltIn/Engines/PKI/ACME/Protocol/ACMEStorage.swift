internal import ACME
internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// What ACME stores, below `acme/`:
///
/// - `accounts/ID`: an account;
/// - `keys/DIGEST`: the ID of the account with this key, by directory and thumbprint;
/// - `orders/ACCOUNT/ID` and `authorizations/ACCOUNT/ID`;
/// - `certificates/SERIAL`: the account that ordered a certificate;
/// - `external/ID`: an external account that nobody has used yet;
/// - `validations/ACCOUNT/AUTHORIZATION`: a challenge that is being checked.
enum ACMEKeys {
  static let accounts = "acme/accounts/"
  static let external = "acme/external/"
  static let validations = "acme/validations/"

  static func key(_ thumbprint: String, _ directory: String) -> String {
    let digest = HashFunction.sha256.digest(of: Array((thumbprint + " " + directory).utf8))
    return "acme/keys/" + Hex.encode(digest)
  }
  static func orders(_ account: String) -> String { "acme/orders/\(account)/" }
  static func authorizations(_ account: String) -> String { "acme/authorizations/\(account)/" }
  static func validation(_ account: String, _ authorization: String) -> String {
    validations + account + "/" + authorization
  }
  static func certificate(_ serial: String) -> String { "acme/certificates/" + serial }
}

extension PKIMount {
  /// Nil if there is none.
  func acmeAccount(_ id: String) throws -> Account? {
    guard Self.isID(id) else { return nil }
    return try acmeRecord(ACMEKeys.accounts + id) { Account(record: $0) }
  }

  func acmeOrder(_ id: String, of account: Account) throws -> Order {
    guard Self.isID(id), let order = try acmeRecord(ACMEKeys.orders(account.id) + id, { Order(record: $0) }) else {
      throw ACMEProblem(.malformed, "the account has no such order")
    }
    return order
  }

  func acmeAuthorization(_ id: String, of account: Account) throws -> Authorization {
    guard Self.isID(id), let found = try storedAuthorization(id, of: account.id) else {
      throw ACMEProblem(.malformed, "the account has no such authorization")
    }
    return found
  }

  func storedAuthorization(_ id: String, of account: String) throws -> Authorization? {
    try acmeRecord(ACMEKeys.authorizations(account) + id) { Authorization(record: $0) }
  }

  /// Those that still exist.
  func authorizations(of order: Order, _ account: Account) throws -> [Authorization] {
    try order.authorizations.compactMap { try storedAuthorization($0, of: account.id) }
  }

  /// IDs come from URLs, and become parts of storage keys.
  static func isID(_ text: String) -> Bool {
    !text.isEmpty && text.utf8.allSatisfy { Hex.value($0) != nil || $0 == UInt8(ascii: "-") }
  }

  func acmeRecord<Value>(_ key: String, _ read: (JSONValue) -> Value?) throws -> Value? {
    guard let stored = try storage.get(key) else { return nil }
    return try Self.decode(stored.bytes, read)
  }

  static func decode<Value>(_ bytes: [UInt8], _ read: (JSONValue) -> Value?) throws -> Value {
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited), let value = read(record) else {
      throw StoreError.damaged("a record of an ACME client cannot be read: restore a snapshot")
    }
    return value
  }
}
