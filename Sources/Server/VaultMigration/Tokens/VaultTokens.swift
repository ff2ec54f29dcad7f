internal import Cryptography
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import VaultData
internal import VaultRecords

/// Finds tokens and their leases in the data of a Vault, which stores them by hashes.
struct VaultTokens {
  static let folder = "sys/token/id/"
  static let leases = "sys/expire/id/"

  let vault: OpenedVault
  /// A text, used as it is.
  let salt: String
  private let key: HMACKey

  init(_ vault: OpenedVault) throws {
    self.vault = vault
    guard let salt = try vault.text("sys/token/salt"), salt.utf8.count >= 32 else {
      throw VaultDataError.damaged("the salt of the tokens (sys/token/salt) is missing")
    }
    self.salt = salt
    key = HMACKey(SecretBytes(copying: salt.utf8))
  }

  /// Tokens that people have chosen by hand have no dot, and Vault hashes them as it did in its first versions.
  func hash(_ token: String) -> String {
    token.utf8.contains(UInt8(ascii: "."))
      ? "h" + Hex.encode(key.authenticate(token)) : Hex.encode(HashFunction.sha1.digest(of: Array((salt + token).utf8)))
  }

  func accessor(of token: String) throws -> String? {
    try vault.json(Self.folder + hash(token))?["accessor"]?.stringValue
  }

  /// The lease of a token; nil if it has none.
  func lease(path: String, hash: String) throws -> JSONValue? { try vault.json(Self.leases + path + "/" + hash) }

  /// The folder of a token's cubbyhole.
  /// - Parameter mountUUID: the one of the mount `cubbyhole/`.
  static func cubbyholeID(_ record: JSONObject, hash: String, mountUUID: String) -> String {
    let id = record["cubbyhole_id"]?.stringValue ?? ""
    return id.isEmpty ? Hex.encode(HashFunction.sha1.digest(of: Array((mountUUID + hash).utf8))) : id
  }
}
