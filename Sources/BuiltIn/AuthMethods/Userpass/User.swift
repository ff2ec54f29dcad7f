package import Cryptography
package import EngineAPI
package import JSONText
internal import Primitives
internal import SecretMemory
internal import TokenParameters

/// The stored record of a user.
struct User: Record {
  /// Nil only while a user is created.
  var hash: PasswordHash?
  var token: TokenParameters = TokenParameters()

  static let schema: RecordSchema<User> = RecordSchema("a user") { user in
    user.state(\.hash, "hash")
    user.damaged { $0.hash == nil }
    user.include(
      \.token, TokenParameters.schema(legacyNames: [.policies, .ttl, .maxTTL, .boundCIDRs]), storedAs: "token")
  }
}

extension PasswordHash: RecordValue {
  package static func decoded(_ json: JSONValue, _ units: StoredUnits) -> PasswordHash? {
    json.stringValue.flatMap { PasswordHash($0) }
  }
  package func stored(_ units: StoredUnits) -> JSONValue { .string(text) }
  package var shown: JSONValue { .null }
}

/// The fields of a request that set a password: the password itself or its hash.
enum PasswordInput {
  static let password = Field.string(
    "password", "The password, at most 72 bytes. A login accepts 511, and checks the first 72.", secret: true
  ).asFreeText
  static let passwordHash = Field.string(
    "password_hash", "The bcrypt hash of the password, instead of the password. Its cost is at most 16.", secret: true)
  static let fields = [password.description, passwordHash.description]
  /// The maximum bcrypt cost. Each step doubles the time of every login; 16 takes seconds.
  static let maximumCost = 16

  /// The hash to store, or nil if the request has neither field.
  static func hash(_ call: Call, random: RandomSource) throws -> PasswordHash? {
    let text = try call[password] ?? ""
    let suppliedHash = try call[passwordHash] ?? ""
    if !text.isEmpty, !suppliedHash.isEmpty {
      throw EngineError.invalid("\"password\" and \"password_hash\" cannot be supplied together")
    }
    if !suppliedHash.isEmpty {
      guard let hash = PasswordHash(suppliedHash) else {
        let part = suppliedHash.utf8.count == 60 ? "prefix" : "length"
        throw EngineError.list(status: 400, ["password hash has incorrect \(part)"])
      }
      guard hash.cost <= maximumCost else {
        throw EngineError.invalid("\"password_hash\" has a cost above \(maximumCost)")
      }
      return hash
    }
    if text.isEmpty { return nil }
    do throws(PasswordHashError) {
      return try PasswordHash(of: SecretBytes(copying: Array(text.utf8)), random: random)
    } catch { throw engineError(error, maxBytes: PasswordHash.maximumPasswordBytes) }
  }

  static func required(_ call: Call, random: RandomSource) throws -> PasswordHash {
    guard let hash = try hash(call, random: random) else { throw missing }
    return hash
  }

  static let missing = EngineError.invalid("\"password\" or \"password_hash\" must be supplied")

  static func engineError(_ error: PasswordHashError, maxBytes: Int) -> EngineError {
    switch error {
    case .tooLong: .list(status: 400, ["bcrypt: password length exceeds \(maxBytes) bytes"])
    case .containsZeroByte: .invalid("the password contains a zero byte")
    case .busy: EngineError(status: 503, messages: ["too many passwords are being checked; try again"])
    case .library: EngineError(status: 503, messages: ["no memory to check a password; try again"])
    }
  }
}
