internal import Cryptography
internal import JSONText
internal import Primitives
internal import StorageAPI

/// The stored record of an unused one-time password.
struct OneTimePassword {
  /// The kind of the passwords' leases.
  static let leaseKind = "otp"

  let username: String
  let address: String
  let roleName: String
  /// The end of its lease. After that, the password is invalid, even if the lease is not revoked yet.
  let expires: Timestamp

  init(username: String, address: String, roleName: String, expires: Timestamp) {
    self.username = username
    self.address = address
    self.roleName = roleName
    self.expires = expires
  }

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited),
      let username = record["username"]?.stringValue, let address = record["ip"]?.stringValue,
      let roleName = record["role_name"]?.stringValue, let expires = record["expires"]?.int64Value
    else { throw .damaged("the record of a one-time password cannot be read: restore a snapshot") }
    self.init(
      username: username, address: address, roleName: roleName, expires: Timestamp(nanoseconds: expires))
  }

  var encoded: [UInt8] {
    var record = members
    record["expires"] = .int(expires.nanoseconds)
    return JSONText(record).bytes
  }

  /// The response to a successful verification.
  var members: JSONObject {
    ["ip": .string(address), "role_name": .string(roleName), "username": .string(username)]
  }

  /// The storage key of a password, because storage keys are not secret. Passwords are too random to find them by brute
  /// force.
  static func digest(_ password: String) -> String { Hex.encode(HashFunction.sha256.digest(of: password.utf8)) }
}
