package import EngineAPI
internal import Primitives
internal import StorageAPI

/// All namespaces of an unsealed node. Unsealing reads only their records, so that it stays short. The mounts and
/// identities of each one are loaded at its first use.
package final class NamespaceTree: Sendable {
  typealias Loader = @Sendable (_ record: NamespaceRecord, _ parent: Namespace) throws -> Namespace

  private struct Index {
    var records: [NamespaceID: NamespaceRecord] = [:]
    var ids: [NamespacePath: NamespaceID] = [:]
    var loaded: [NamespaceID: Namespace] = [:]
  }

  let root: Namespace
  private let load: Loader
  private let index: Locked<Index>
  private let loading: TurnLock<Void> = TurnLock(())

  init(root: Namespace, store: any LogicalStore, load: @escaping Loader) throws {
    var index: Index = Index()
    for name in try store.list(StoragePaths.namespaces, after: nil, limit: .max) {
      guard let stored: StoredValue = try store.get(StoragePaths.namespaces + name) else { continue }
      let record: NamespaceRecord = try NamespaceRecord(encoded: stored.bytes)
      index.records[record.id] = record
      index.ids[record.path] = record.id
    }
    self.root = root
    self.load = load
    self.index = Locked(index)
  }

  /// The IDs of all namespaces, with the root first.
  var ids: [NamespaceID] { [.root] + index.withLock { Array($0.records.keys) } }

  /// Those that are in memory, with the root first.
  var loaded: [Namespace] { [root] + index.withLock { Array($0.loaded.values) } }

  /// Nil if the namespace does not exist. This loads nothing.
  package func path(of id: NamespaceID) -> NamespacePath? {
    id.isRoot ? .root : index.withLock { $0.records[id]?.path }
  }

  func namespace(at path: NamespacePath) throws -> Namespace? {
    path.isRoot ? root : try index.withLock { $0.ids[path] }.flatMap { try namespace($0) }
  }

  func namespace(_ id: NamespaceID) throws -> Namespace? {
    if id.isRoot { return root }
    if let namespace: Namespace = index.withLock({ $0.loaded[id] }) { return namespace }
    guard let record: NamespaceRecord = index.withLock({ $0.records[id] }),
      let parent: Namespace = try namespace(at: record.path.parent ?? .root)
    else { return nil }
    return try loading.withTurn { (_) throws in
      if let namespace: Namespace = index.withLock({ $0.loaded[id] }) { return namespace }
      let namespace: Namespace = try load(record, parent)
      index.withLock { $0.loaded[id] = namespace }
      return namespace
    }
  }
}
