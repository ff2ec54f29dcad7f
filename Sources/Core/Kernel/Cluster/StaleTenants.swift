internal import EngineAPI
internal import Identity
internal import Primitives

/// What a standby has to read again about its tenants. The store reports changes where nothing may wait, so the next
/// request does the reading.
final class StaleTenants: Sendable {
  enum Part: Hashable { case record, mounts, identity }

  private struct Item: Hashable {
    let part: Part
    let namespace: NamespaceID
  }

  private struct Backlog {
    /// Each with the number of its last change. It stays here until it has been read.
    var items: [Item: UInt64] = [:]
    var changes: UInt64 = 0
  }

  private let backlog: Locked<Backlog> = Locked(Backlog())
  private let reading: FiberMutex<Void> = FiberMutex(())

  /// The number of all changes so far.
  var changes: UInt64 { backlog.withLock { $0.changes } }

  func add(_ part: Part, of namespace: NamespaceID) {
    backlog.withLock { backlog in
      backlog.changes &+= 1
      backlog.items[Item(part: part, namespace: namespace)] = backlog.changes
    }
  }

  /// - Returns: the number of changes that the tree now contains.
  func refresh(_ tree: NamespaceTree) throws -> UInt64 {
    if let current = backlog.withLock({ $0.items.isEmpty ? $0.changes : nil }) { return current }
    return try reading.withLock { (_) throws in
      let due = backlog.withLock { $0 }
      for (item, change) in due.items {
        switch item.part {
        case .record: try tree.readRecord(item.namespace)
        case .mounts: try tree.namespace(item.namespace)?.mounts.reload()
        case .identity: try tree.namespace(item.namespace)?.identity.reloadInvalidated()
        }
        backlog.withLock { if $0.items[item] == change { $0.items[item] = nil } }
      }
      return due.changes
    }
  }
}
