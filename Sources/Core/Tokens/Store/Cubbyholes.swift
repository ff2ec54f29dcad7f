internal import EngineAPI
internal import Primitives
internal import StorageAPI

/// A token can have a cubbyhole in its own namespace and in each descendant. Its entry lists those below the root, so
/// that one commit deletes the token with all of them, and loads no namespace.
extension TokenStore {
  /// Bounds the size of an entry and of its revocation.
  private static let cubbyholesPerToken: Int = 64

  /// Call this before the token stores anything in a cubbyhole below the root.
  /// - Parameter mount: the mount's folder in the barrier.
  package func addCubbyhole(at mount: String, to entry: TokenEntry) throws {
    if entry.cubbyholeID.isEmpty || entry.cubbyholeMounts.contains(mount) { return }
    while true {
      guard let token = try load(entry.key), token.entry.accessor == entry.accessor else {
        throw EngineError.denied
      }
      var changed = token.entry
      if changed.cubbyholeMounts.contains(mount) { return }
      guard changed.cubbyholeMounts.count < Self.cubbyholesPerToken else {
        throw EngineError.invalid(
          "a token can write to the cubbyholes of \(Self.cubbyholesPerToken) namespaces at most")
      }
      changed.cubbyholeMounts.append(mount)
      let write: WriteBatch.Write = .put(key: TokenPaths.token(entry.key), value: TokenRecord.encode(changed))
      if try commit(WriteBatch(writes: [write]), ifUnchanged: [token]) { return }
    }
  }

  /// The folders in the barrier. A wrapping token has only one.
  func cubbyholes(of entry: TokenEntry) -> [String] {
    if entry.cubbyholeID.isEmpty { return [] }
    let mounts = (entry.namespaceID.isRoot ? [cubbyholePrefix] : []) + entry.cubbyholeMounts
    return mounts.map { $0 + entry.cubbyholeID + "/" }
  }
}
