internal import Primitives
internal import StorageAPI

/// Whether clients need a token to start, view and cancel the generation of a root token.
///
/// Without a token, everybody who can reach the node could disturb the operation, because a single share cannot be
/// checked. New nodes store a record at their initialisation that requires a token. Nodes that were initialised by
/// earlier versions do not have this record and stay open, because their operators rely on it.
package struct RootGenerationAccess: Sendable {
  package let isOpen: Bool
  /// True if neither the configuration nor the record restricts access.
  package let isOpenByAge: Bool

  /// - Parameter configured: the setting in the configuration; nil if only the record decides.
  init(in store: some LogicalStore, configured: Bool?) throws {
    let isProtected = try store.get(StoragePaths.rootGenerationNeedsToken) != nil
    isOpen = configured ?? !isProtected
    isOpenByAge = configured == nil && !isProtected
  }

  /// Stores the record. Call this when a node is initialised.
  static func protect(in store: some LogicalStore) throws {
    var batch = WriteBatch()
    batch.put(StoragePaths.rootGenerationNeedsToken, [1])
    _ = try store.commit(batch)
  }

  /// The advice for operators of nodes that are open because of their age.
  package static let advice =
    "sys/generate-root works without a token here: anyone who can reach this node can cancel the creation of a root token. "
    + "Close it with disable_unauthed_generate_root_endpoints = true in the listener's configuration."
}
