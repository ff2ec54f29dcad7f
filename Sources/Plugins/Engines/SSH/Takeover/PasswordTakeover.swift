internal import EngineAPI
package import JSONText
package import Primitives
internal import StorageAPI
package import VaultRecords

extension SSH {
  /// Converts a one-time password that has not been used. Vault's leases contain them; its own records have only a
  /// salted hash.
  /// - Returns: the data of the new lease.
  package static func takeOverPassword(
    _ password: String, answer: JSONObject, path: String, expires: Timestamp, into converted: ConvertedData
  ) throws -> JSONObject {
    let digest = OneTimePassword.digest(password)
    let record = OneTimePassword(
      username: answer["username"]?.stringValue ?? "", address: answer["ip"]?.stringValue ?? "",
      roleName: String(path.split(separator: "/").last ?? ""), expires: expires)
    try converted.put(SSHMount.passwordKey(digest), record.encoded)
    converted.count("one-time passwords")
    return ["digest": .string(digest)]
  }

  package static var passwordLeaseKind: String { OneTimePassword.leaseKind }
}
