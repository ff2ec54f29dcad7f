internal import Cryptography
internal import EngineAPI
internal import Primitives
internal import SecretMemory

/// Calculates the digests by which tokens are stored, and encrypts batch tokens.
final class TokenSecrets: Sendable {
  static let byteCount = 64
  private static let batchKeyBytes = 32
  private static let saltBytes = 24
  private static let batchPrefix = "hvb."
  /// Of the batch tokens that an OpenBao issued before a migration.
  private static let olderBatchPrefix: String = "b."

  private let digest: HMACKey
  private let batch: HMACKey
  /// Nil unless the node's data comes from a Vault.
  private let vaultBatch: VaultBatchTokens?

  /// - Parameters:
  ///   - bytes: the value stored at `TokenPaths.keys`: the key of the digests, then 32 bytes for batch tokens. The
  ///     first key has 32 bytes, or is the salt of the Vault from which the data comes, so that digests stay the same.
  ///   - vaultKeys: the value stored at `TokenPaths.vaultKeys`.
  init?(_ bytes: [UInt8], vaultKeys: [UInt8]? = nil) {
    guard bytes.count >= Self.byteCount else { return nil }
    digest = HMACKey(SecretBytes(copying: bytes.dropLast(Self.batchKeyBytes)))
    batch = HMACKey(SecretBytes(copying: bytes.suffix(Self.batchKeyBytes)))
    vaultBatch = vaultKeys.flatMap { VaultBatchTokens($0) }
  }

  /// The storage key of a token.
  func key(_ text: String) -> String { Hex.encode(digest.authenticate(VaultTokenText.token(in: text) ?? text)) }

  /// The storage key of an accessor. Only servers make accessors, so the suffix of a stored one is its namespace.
  func key(accessor: String) -> String { key(accessor) + NamespaceID(suffixOf: accessor).suffix }

  static func isBatch(_ text: String) -> Bool { text.hasPrefix(batchPrefix) || text.hasPrefix(olderBatchPrefix) }

  /// Creates a batch token: its encrypted record. Each token has its own encryption key, derived from 192 random bits.
  /// Therefore the nonce can be constant.
  func seal(_ entry: TokenEntry, random: RandomSource) throws(CryptographyError) -> String {
    let salt = random.bytes(Self.saltBytes)
    let record = BatchRecord.encode(entry)
    let sealed = try cipher(salt).seal(record, after: salt, nonce: Self.nonce, associatedData: Self.associated)
    return Self.batchPrefix + Base64.encode(sealed, alphabet: .url, padded: false) + entry.namespaceID.suffix
  }

  /// Nil if the text is not a batch token of this server.
  func open(_ text: String) -> TokenEntry? {
    let claimed = NamespaceID(suffixOf: text)
    let sealed = claimed.isRoot ? text : String(Substring(text.utf8.dropLast(claimed.suffix.utf8.count)))
    return decrypt(sealed).flatMap { $0.namespaceID == claimed ? $0 : nil }
  }

  private func decrypt(_ text: String) -> TokenEntry? {
    if let older = text.after(prefix: Self.olderBatchPrefix) {
      guard let bytes = try? Base64.decode(String(older), alphabet: .url, padded: false) else { return nil }
      return vaultBatch?.open(bytes) { key($0) }
    }
    guard Self.isBatch(text),
      let bytes = try? Base64.decode(String(text.dropFirst(Self.batchPrefix.count)), alphabet: .url, padded: false),
      bytes.count > Self.saltBytes,
      let cipher = try? cipher(Array(bytes[..<Self.saltBytes]))
    else { return nil }
    guard
      let record = try? cipher.open(bytes[Self.saltBytes...], nonce: Self.nonce, associatedData: Self.associated)
    else { return vaultBatch?.open(bytes) { key($0) } }
    // Batch tokens of earlier versions contain the record format of stored tokens.
    return record.first == BatchRecord.version ? BatchRecord.decode(record) : TokenRecord.decode(record, key: "")
  }

  private func cipher(_ salt: [UInt8]) throws(CryptographyError) -> AESGCM {
    try AESGCM(key: SecretBytes(copying: batch.authenticate(salt)))
  }

  private static let nonce = [UInt8](repeating: 0, count: AESGCM.nonceBytes)
  private static let associated = Array("batch token 1".utf8)

  /// The identity by which a token without an entity is counted: a digest of its policies and namespace, in the format
  /// that client-counting tools expect.
  static func clientID(policies: [String], in namespace: NamespaceID) -> String {
    let policies = policies.sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }.joined(separator: "\u{7F}")
    return Base64.encode(HashFunction.sha256.digest(of: (policies + "\0" + namespace.description).utf8))
  }
}
