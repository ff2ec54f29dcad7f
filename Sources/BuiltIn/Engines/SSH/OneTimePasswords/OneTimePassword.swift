internal import Cryptography
internal import EngineAPI
internal import Primitives

/// The stored record of an unused one-time password.
struct OneTimePassword: Record {
  /// The kind of the passwords' leases.
  static let leaseKind = "otp"

  var username: String = ""
  var address: String = ""
  var roleName: String = ""
  /// The end of its lease. After that, the password is invalid, even if the lease is not revoked yet.
  var expires: Timestamp = Timestamp(seconds: 0)

  /// Its response is that to a successful verification.
  static let schema: RecordSchema<OneTimePassword> = RecordSchema("a one-time password") { password in
    password.state(\.username, "username").shown().essential()
    password.state(\.address, "ip").shown().essential()
    password.state(\.roleName, "role_name").shown().essential()
    password.state(\.expires, "expires").essential()
  }

  /// The storage key of a password, because storage keys are not secret. Passwords are too random to find them by brute
  /// force.
  static func digest(_ password: String) -> String { Hex.encode(HashFunction.sha256.digest(of: password.utf8)) }
}
