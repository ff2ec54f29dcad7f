internal import Primitives
internal import SealAPI
internal import SecretMemory

/// Recovery keys only approve operations, unless people chose otherwise when the keys were issued. Then they are also a
/// set of unseal keys with this name, and unseal a node whose seals are all lost.
///
/// The choice needs new keys, because people guard keys that decrypt in another way than keys that only approve.
enum RecoveryKeySet {
  static let name = "recovery"
}

extension UnsealKeyRecord {
  /// The record of a new key.
  init(
    _ key: SecretBytes, shares: [SecretBytes], _ configuration: ShareConfiguration, countsFrom: Timestamp? = nil,
    random: RandomSource
  ) throws {
    self.init(
      shares: configuration, pair: try UnsealKeyPair(for: key, random: random),
      tags: ShareTags(shares, random: random), countsFrom: countsFrom)
  }

  /// The set that unwraps this root key.
  func keySet(_ name: String, wrapping rootKey: SecretBytes, random: RandomSource) throws -> UnsealKeySet {
    UnsealKeySet(
      name: name, shares: shares, rootKey: try UnsealKeyPair.wrap(rootKey, publicKey: publicKey, random: random),
      privateKey: privateKey)
  }
}
