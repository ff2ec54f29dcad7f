internal import JSONText
internal import Primitives
package import SecretMemory
internal import Shamir
package import VaultRecords

/// How a Vault is unsealed. This entry is not encrypted.
package struct SealDescription: Sendable, Equatable {
  package static let path = "core/seal-config"

  /// `shamir`, or the type of the KMS.
  package var type: String
  package var shares: Int
  package var threshold: Int

  package var isShamir: Bool { type == "shamir" }

  package init(_ bytes: [UInt8]) throws(VaultDataError) {
    guard let record = try? JSONParser.parse(bytes), let type = record["type"]?.stringValue,
      let shares = record["secret_shares"]?.int64Value, let threshold = record["secret_threshold"]?.int64Value,
      (1...255).contains(shares), (1...shares).contains(threshold)
    else { throw .damaged("the description of the seal (\(Self.path)) cannot be read") }
    self.type = type
    self.shares = Int(shares)
    self.threshold = Int(threshold)
  }

  /// An unseal key as people enter it: in base64 or hexadecimal.
  package static func key(_ text: String) throws(VaultDataError) -> SecretBytes {
    let bytes = Hex.decode(text) ?? (try? Base64.decode(text))
    guard let bytes, (32...33).contains(bytes.count) else {
      throw .wrongKeys("an unseal key has 33 bytes (32 if there is a single one), in base64 or hexadecimal")
    }
    return SecretBytes(copying: bytes)
  }

  /// The key that wraps the root key. Wrong unseal keys give a wrong key, not an error.
  package func combine(_ keys: [SecretBytes]) throws(VaultDataError) -> SecretBytes {
    guard keys.count >= threshold else { throw .wrongKeys("this data needs \(threshold) of \(shares) unseal keys") }
    if threshold == 1, let key = keys.first { return key }
    do throws(ShamirError) { return try Shamir.combine(Array(keys.prefix(threshold))) } catch {
      throw .wrongKeys(
        error == .repeatedShare
          ? "an unseal key was entered twice" : "the unseal keys do not belong together: they have different lengths")
    }
  }
}
