internal import JSONText
internal import Primitives
internal import SecretMemory
internal import Shamir

/// The result of combining shares.
struct CombinedKey: Sendable {
  let rootKey: SecretBytes
  /// The combined key.
  let key: SecretBytes
  let shares: ShareConfiguration
  /// The name of the set of unseal keys; nil for the recovery key.
  let keySet: String?
  let enteredShares: [SecretBytes]

  /// The stored form of the tags of all shares of this key, also of those that were not entered.
  func shareTags(random: RandomSource) throws -> [UInt8] {
    JSONText(ShareTags(try Shamir.allShares(like: enteredShares), random: random).json).bytes
  }
}
