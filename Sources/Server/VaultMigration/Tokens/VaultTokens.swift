internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import VaultData
internal import VaultRecords

/// Finds tokens and their leases in the data of a Vault, which stores them by hashes.
struct VaultTokens {
  static let folder = "sys/token/id/"
  static let leases = "sys/expire/id/"

  /// The root's. A text, used as it is.
  let salt: String
  /// Each namespace gets a salt of its own with its first token.
  private var homes: [NamespaceID: (vault: OpenedVault, key: HMACKey)] = [:]

  /// - Parameter namespaces: the root first.
  init(_ namespaces: [VaultNamespace]) throws {
    guard let salt = try namespaces.first?.vault.text("sys/token/salt"), salt.utf8.count >= 32 else {
      throw VaultDataError.damaged("the salt of the tokens (sys/token/salt) is missing")
    }
    self.salt = salt
    for namespace in namespaces {
      guard let own = try namespace.vault.text("sys/token/salt") else { continue }
      homes[namespace.id] = (namespace.vault, HMACKey(SecretBytes(copying: own.utf8)))
    }
  }

  func accessor(of token: String) throws -> String? {
    guard let (vault, key) = homes[NamespaceID(suffixOf: token)] ?? homes[.root] else { return nil }
    // Tokens that people have chosen by hand have no dot, and Vault hashes them as it did in its first versions.
    let hash =
      token.utf8.contains(UInt8(ascii: "."))
      ? "h" + Hex.encode(key.authenticate(token)) : Hex.encode(HashFunction.sha1.digest(of: Array((salt + token).utf8)))
    return try vault.json(Self.folder + hash)?["accessor"]?.stringValue
  }

  /// The lease of a token; nil if it has none.
  static func lease(path: String, hash: String, in namespace: VaultNamespace) throws -> JSONValue? {
    try namespace.vault.json(leases + path + "/" + hash + namespace.id.suffix)
  }

  /// The folder of a token's cubbyhole.
  /// - Parameter mountUUID: the one of the mount `cubbyhole/`.
  static func cubbyholeID(_ record: JSONObject, hash: String, mountUUID: String) -> String {
    let id = record["cubbyhole_id"]?.stringValue ?? ""
    return id.isEmpty ? Hex.encode(HashFunction.sha1.digest(of: Array((mountUUID + hash).utf8))) : id
  }
}
