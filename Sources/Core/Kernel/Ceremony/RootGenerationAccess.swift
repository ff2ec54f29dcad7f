internal import Barrier
internal import Primitives
internal import StorageAPI

/// Whether clients need a token to start, view and cancel the generation of a root token.
///
/// Without a token, everybody who can reach the node could disturb the operation, because a single share cannot be
/// checked. Only nodes that the first release initialised stay open, because their operators rely on it.
package struct RootGenerationAccess: Sendable {
  package let isOpen: Bool
  /// True if neither the configuration nor the record restricts access.
  package let isOpenByAge: Bool

  /// - Parameter configured: the setting in the configuration; nil if only the record decides.
  init(in barrier: Barrier, configured: Bool?) throws {
    let isProtected =
      try barrier.authenticatesPlaintext
      ? barrier.authenticPlaintext(StoragePaths.openRootGeneration) == nil
      : barrier.get(StoragePaths.rootGenerationNeedsToken) != nil
    isOpen = configured ?? !isProtected
    isOpenByAge = configured == nil && !isProtected
  }

  /// Beside a keyring of version 1, protected nodes have a mark, which can be removed. So this marks the open ones.
  static func upgrade(of barrier: Barrier) throws -> WriteBatch {
    let key = StoragePaths.openRootGeneration
    return WriteBatch(writes: [
      try Self(in: barrier, configured: nil).isOpen ? .put(key: key, value: [1]) : .delete(key: key)
    ])
  }

  /// The advice for operators of nodes that are open because of their age.
  package static let advice =
    "sys/generate-root works without a token here: anyone who can reach this node can cancel the creation of a root token. "
    + "Close it with disable_unauthed_generate_root_endpoints = true in the listener's configuration."
}
