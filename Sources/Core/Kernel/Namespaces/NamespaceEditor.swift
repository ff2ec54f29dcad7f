internal import EngineAPI
internal import Primitives
internal import StorageAPI

/// Stores the records of namespaces, one change at a time, and then updates the tree.
final class NamespaceEditor: Sendable {
  private let tree: NamespaceTree
  private let store: any LogicalStore
  private let limits: NamespaceLimits
  private let random: RandomSource
  private let changing: FiberMutex<Void> = FiberMutex(())

  init(tree: NamespaceTree, store: any LogicalStore, context: NodeContext) {
    self.tree = tree
    self.store = store
    limits = context.settings.namespaceLimits
    random = context.composition.random
  }

  /// Creates a namespace, or replaces the metadata of the one that has this name.
  func write(
    _ name: NamespaceName, in parent: Namespace, metadata: StringMap<String>
  ) throws -> (record: NamespaceRecord, isNew: Bool) {
    try changing.withLock { (_) throws in
      let path = parent.path.appending(name.path)
      if var record = tree.index({ $0.record(at: path) }) {
        try record.setMetadata(metadata)
        try commit(record)
        return (record, false)
      }
      guard path.names.count <= limits.depth else {
        throw EngineError.invalid("namespaces can be nested at most \(limits.depth) deep (max_namespace_depth)")
      }
      guard tree.index({ $0.records.count }) < limits.count else {
        throw EngineError.invalid("the server has as many namespaces as it allows (max_namespaces)")
      }
      var record = NamespaceRecord()
      repeat { record.id = NamespaceID(random: random) } while try store.get(record.idKey) != nil
      record.uuid = random.uuid()
      record.path = path
      try record.setMetadata(metadata)
      try create(record, in: parent, mounts: BuiltinMounts.entries(isRoot: false, random: random))
      return (record, true)
    }
  }

  /// See `MigrationNamespaces.adopt`.
  func adopt(_ record: NamespaceRecord, mounts: [MountEntry]) throws {
    _ = try NamespaceName(record.name)
    guard let parent = try tree.namespace(at: record.path.parent ?? .root) else {
      throw EngineError.invalid("the parent of the namespace \(record.path) does not exist")
    }
    try changing.withLock { (_) throws in
      guard !record.id.isRoot, tree.index({ $0.record(at: record.path) }) == nil, try store.get(record.idKey) == nil
      else { throw EngineError.invalid("the path or the ID of the namespace \(record.path) is in use") }
      let missing = BuiltinMounts.entries(isRoot: false, random: random).filter { builtin in
        !mounts.contains { $0.requestPath == builtin.requestPath }
      }
      try create(record, in: parent, mounts: mounts + missing)
    }
  }

  /// No other record changes while `edit` runs.
  /// - Returns: nil if there is no such namespace.
  func change(at path: NamespacePath, _ edit: (inout NamespaceRecord) throws -> Void) throws -> NamespaceRecord? {
    try changing.withLock { (_) throws in
      guard var record = tree.index({ $0.record(at: path) }) else { return nil }
      let before = record.encoded
      try edit(&record)
      if record.encoded != before { try commit(record) }
      return record
    }
  }

  /// Deletes the data and the record in one commit.
  func erase(_ namespace: Namespace) throws {
    try changing.withLock { (_) throws in
      guard let record = tree.index({ $0.records[namespace.id] }) else { return }
      var batch = WriteBatch()
      batch.writes.append(.deletePrefix(record.id.storagePrefix))
      batch.delete(record.storageKey)
      _ = try store.commit(batch)
      namespace.parent?.mounts.release(record.name) { tree.remove(record.id) }
    }
  }

  private func create(_ record: NamespaceRecord, in parent: Namespace, mounts: [MountEntry]) throws {
    if parent.requests.isClosed { throw NamespaceTree.notFound }
    var contents = WriteBatch()
    for entry in mounts { contents.put(entry.storageKey, entry.encoded) }
    for (name, text) in PolicyStore.builtin { contents.put(StoragePaths.policies + name, Array(text.utf8)) }
    var batch = contents.prefixed(by: record.id.storagePrefix)
    batch.put(record.idKey, Array(record.uuid.utf8))
    try parent.mounts.reserve(record.name) { try commit(record, with: batch) }
  }

  private func commit(_ record: NamespaceRecord, with others: WriteBatch = WriteBatch()) throws {
    var batch = others
    batch.put(record.storageKey, record.encoded)
    _ = try store.commit(batch)
    tree.put(record)
  }
}
