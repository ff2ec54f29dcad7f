package import EngineAPI
internal import Primitives
internal import StorageAPI
internal import Synchronization

/// All namespaces of an unsealed node. Unsealing reads only their records, so that it stays short. The mounts and
/// identities of each one are loaded at its first use.
package final class NamespaceTree: Sendable {
  typealias Loader = @Sendable (_ record: NamespaceRecord, _ parent: Namespace) throws -> Namespace

  private struct Contents {
    var index: NamespaceIndex = NamespaceIndex()
    var loaded: [NamespaceID: Namespace] = [:]
    /// The namespace that is being loaded, until something makes the result outdated.
    var loading: NamespaceID?
  }

  static let notFound: EngineError = .notFound("namespace not found")

  let root: Namespace
  private let store: any LogicalStore
  private let load: Loader
  private let maximumMounts: Int
  private let contents: Locked<Contents> = Locked(Contents())
  private let loading: FiberMutex<Void> = FiberMutex(())
  private let inUse: Atomic<Bool> = Atomic(false)

  init(root: Namespace, store: any LogicalStore, maximumMounts: Int, load: @escaping Loader) throws {
    self.root = root
    self.store = store
    self.maximumMounts = maximumMounts
    self.load = load
    inUse.store(try !store.list(StoragePaths.namespaceIDs, after: nil, limit: 1).isEmpty, ordering: .releasing)
    for name in try store.list(StoragePaths.namespaces, after: nil, limit: .max) {
      if let id = NamespaceID(name) { try readRecord(id) }
    }
    root.mounts.restrict(to: MountSpace(children: index { $0.children(of: .root) }))
  }

  /// True from the creation of the first namespace on, also when none is left.
  package var isInUse: Bool { inUse.load(ordering: .acquiring) }

  /// The IDs of all namespaces, with the root first.
  var ids: [NamespaceID] { [.root] + index { Array($0.records.keys) } }

  /// Those that are in memory, with the root first.
  var loaded: [Namespace] { [root] + contents.withLock { Array($0.loaded.values) } }

  /// - Parameter read: runs under a lock.
  func index<Value: Sendable>(_ read: (NamespaceIndex) -> Value) -> Value { contents.withLock { read($0.index) } }

  /// Nil if the namespace does not exist. This loads nothing.
  package func path(of id: NamespaceID) -> NamespacePath? { id.isRoot ? .root : index { $0.records[id]?.path } }

  /// False if the namespace is locked, is being deleted or does not exist. This loads nothing.
  func isAvailable(_ id: NamespaceID) -> Bool {
    id.isRoot || index { index in index.records[id].map { !$0.isTainted && index.lock(over: $0.path) == nil } ?? false }
  }

  /// - Throws: 503 if the namespace or one above it is locked.
  package func requireUnlocked(_ path: NamespacePath) throws(EngineError) {
    guard !path.isRoot, let locked = contents.withLock({ $0.index.lock(over: path) }) else { return }
    throw EngineError(
      status: 503,
      messages: [
        "API access to this namespace has been locked by an administrator - \"\(locked)\" must be unlocked to gain "
          + "access"
      ])
  }

  // MARK: Loading

  /// The namespace that a path belongs to, which is `start` or a descendant, and the path relative to it.
  package func resolve(_ path: String, below start: Namespace) throws -> (namespace: Namespace, rest: String) {
    guard isInUse, let (id, rest) = contents.withLock({ $0.index.longestMatch(path, below: start.path) }) else {
      return (start, path)
    }
    guard let namespace = try namespace(id) else { throw Self.notFound }
    return (namespace, path.part(from: rest))
  }

  func namespace(at path: NamespacePath) throws -> Namespace? {
    path.isRoot ? root : try index { $0.record(at: path)?.id }.flatMap { try namespace($0) }
  }

  /// Also finds a namespace that is locked or being deleted, because its leases still have to be revoked.
  func namespace(_ id: NamespaceID) throws -> Namespace? {
    if id.isRoot { return root }
    if let namespace = contents.withLock({ $0.loaded[id] }) { return namespace }
    guard let record = index({ $0.records[id] }),
      let parent = try namespace(at: record.path.parent ?? .root)
    else { return nil }
    return try loading.withLock { (_) throws -> Namespace? in
      if let namespace = contents.withLock({ $0.loaded[id] }) { return namespace }
      contents.withLock { $0.loading = id }
      guard path(of: id) != nil else { return nil }
      let namespace = try load(record, parent)
      namespace.mounts.restrict(
        to: MountSpace(children: index { $0.children(of: record.path) }, maximum: maximumMounts))
      let isCurrent = contents.withLock { contents in
        guard contents.loading == id else { return false }
        if contents.index.tainted.contains(id) { namespace.requests.refuse() }
        contents.loaded[id] = namespace
        return true
      }
      if isCurrent { return namespace }
      namespace.mounts.close()
      throw StoreError.unavailable("the namespace changed while it was loaded; try again")
    }
  }

  // MARK: Following the storage

  /// Another node has changed data of the namespace. If it is being loaded, the result is discarded.
  /// - Returns: the namespace if it is in memory. The caller has to update it.
  func noteChange(in id: NamespaceID) -> Namespace? {
    if id.isRoot { return root }
    return contents.withLock { contents in
      if contents.loading == id { contents.loading = nil }
      return contents.loaded[id]
    }
  }

  func readRecord(_ id: NamespaceID) throws {
    guard let stored = try store.get(StoragePaths.namespaces + id.description) else { return remove(id) }
    put(try NamespaceRecord(encoded: stored.bytes))
  }

  func put(_ record: NamespaceRecord) {
    inUse.store(true, ordering: .releasing)
    contents.withLock { contents in
      contents.index.put(record)
      if record.isTainted { contents.loaded[record.id]?.requests.refuse() }
    }
  }

  func remove(_ id: NamespaceID) {
    inUse.store(true, ordering: .releasing)
    let namespace = contents.withLock { contents in
      contents.index.remove(id)
      if contents.loading == id { contents.loading = nil }
      return contents.loaded.removeValue(forKey: id)
    }
    namespace?.requests.refuse()
    namespace?.mounts.close()
  }
}
