internal import Cryptography
internal import EngineAPI
package import JSONText
package import Primitives
internal import StorageAPI
package import VaultRecords

extension SSH {
  /// Converts a one-time password, unless it has been used. Vault's lease contains the password, and stays after its
  /// use. The mount has a salted hash of it until then.
  /// - Returns: the data of the new lease.
  package static func migratePassword(
    _ password: String, response: JSONObject, path: String, expires: Timestamp, in folder: VaultFolder,
    into converted: ConvertedData
  ) throws -> JSONObject {
    let digest = OneTimePassword.digest(password)
    let lease: JSONObject = ["digest": .string(digest)]
    let salted = try (folder.value("salt") ?? []) + password.utf8
    guard try folder.value("otp/" + Hex.encode(HashFunction.sha256.digest(of: salted))) != nil else { return lease }
    let record = OneTimePassword(
      username: response["username"]?.stringValue ?? "", address: response["ip"]?.stringValue ?? "",
      roleName: String(path.split(separator: "/").last ?? ""), expires: expires)
    try converted.put(SSHMount.passwordKey(digest), record.encoded)
    converted.count("one-time passwords")
    return lease
  }

  package static var passwordLeaseKind: String { OneTimePassword.leaseKind }
}
