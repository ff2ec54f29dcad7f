internal import AccessPolicy
package import EngineAPI
internal import Events
package import Primitives
package import Tokens

/// The namespace of a request and its descendants. All paths are relative, so they cannot name any other.
package struct Subtree {
  fileprivate let top: Namespace
  fileprivate let state: ActiveState

  private var editor: NamespaceEditor { state.namespaceEditor }

  // MARK: Reading

  package func child(_ name: NamespaceName) -> NamespaceRecord? {
    state.namespaces.index { $0.record(at: top.path.appending(name.path)) }
  }

  /// In no particular order.
  package func children(of path: NamespacePath = .root) -> [NamespaceRecord] {
    state.namespaces.index { $0.children(of: top.path.appending(path)) }
  }

  /// The tokens of each namespace below, parents first. This loads no namespace, and checks no right in them.
  package func tokensOfDescendants() -> [(id: NamespaceID, tokens: NamespaceTokens)] {
    var found = children()
    var next = 0
    while next < found.count {
      let path = found[next].path
      found += state.namespaces.index { $0.children(of: path) }
      next += 1
    }
    return found.map { ($0.id, NamespaceTokens(state.tokens, in: $0.id)) }
  }

  /// For a path that is an argument of a route, and so selects no namespace. Where it finds nothing, the route
  /// succeeds, and the caller would believe that something in the child is gone.
  package func refuseIfInChild(_ path: String) throws(EngineError) {
    guard let first = path.split(separator: "/").first,
      let name = try? NamespaceName(String(first)), child(name) != nil
    else { return }
    throw .invalid("\(first)/ is a namespace: name it with -namespace or X-Vault-Namespace, and not in this path")
  }

  /// The children in or below which the token has any right, or its own namespace.
  package func children(usableBy token: TokenEntry) throws -> [NamespaceRecord] {
    let all = children().filter { !$0.isTainted }
    if token.isRoot { return all }
    guard top.isWithin(token.namespaceID) else {
      return state.namespaces.path(of: token.namespaceID).map { home in all.filter { $0.path.contains(home) } } ?? []
    }
    let acl = try state.acl(for: token, in: top)
    let throughGroups = StringSet(
      try state.membershipsBelow(ofEntity: token.entityID, from: state.namespace(of: token))
        .filter { !$0.policies.isEmpty }.compactMap { $0.namespace.path.relative(to: top.path)?.names.first })
    return all.filter { throughGroups.contains($0.name) || acl.hasAnyAccess(under: $0.name + "/") }
  }

  // MARK: Changing

  /// Creates a child, or replaces the metadata of the one that has this name.
  package func write(_ name: NamespaceName, metadata: StringMap<String>) throws -> (
    record: NamespaceRecord, isNew: Bool
  ) {
    try editor.write(name, in: top, metadata: metadata)
  }

  package func changeMetadata(
    of name: NamespaceName, _ edit: (StringMap<String>) throws -> StringMap<String>
  ) throws -> NamespaceRecord {
    try change(name.path) { record in try record.setMetadata(edit(record.customMetadata)) }
  }

  /// Marks a child, which is then deleted in the background. A repetition tries again at once.
  /// - Parameter force: give up the leases that cannot be revoked.
  /// - Returns: false if there is no such child.
  package func delete(_ name: NamespaceName, force: Bool, asRoot: Bool) throws -> Bool {
    let marked = try editor.change(at: top.path.appending(name.path)) { record in
      guard children(of: name.path).isEmpty else {
        throw EngineError.invalid("cannot delete namespace (\"\(record.path)\") containing child namespaces")
      }
      // Otherwise a tenant could destroy what the operator has locked for an investigation.
      if record.isLocked, !asRoot {
        throw EngineError.invalid("unlock the namespace \(record.path) before deleting it")
      }
      record.isTainted = true
      if force { record.isDeletionForced = true }
    }
    guard let marked else { return false }
    state.events.bus.recheckAll()
    state.scheduleDeletion(of: marked.id)
    return true
  }

  /// - Returns: the unlock key.
  package func lock(_ path: NamespacePath) throws -> String {
    if top.path.appending(path).isRoot { throw EngineError.invalid("root namespace cannot be locked") }
    let key = state.random.base62(24)
    _ = try change(path) { record in
      if record.isTainted { throw EngineError.invalid("the namespace \(record.path) is being deleted") }
      if let locked = lock(over: record.path) {
        throw EngineError.invalid("cannot lock namespace \"\(record.path)\": \"\(locked)\" is already locked")
      }
      record.lock(key: key)
    }
    state.events.bus.recheckAll()
    return key
  }

  /// - Parameter key: empty for none, which is enough for a root token.
  package func unlock(_ path: NamespacePath, key: String, asRoot: Bool) throws {
    if top.path.appending(path).isRoot { throw EngineError.invalid("root namespace cannot be unlocked") }
    _ = try change(path) { record in
      guard let locked = lock(over: record.path) else {
        throw EngineError.invalid("namespace \"\(record.path)\" is not locked")
      }
      guard locked == record.path else {
        throw EngineError.invalid("cannot unlock namespace \"\(record.path)\" while \"\(locked)\" is locked")
      }
      guard key.isEmpty ? asRoot : record.isUnlockKey(key) else {
        throw EngineError.invalid(key.isEmpty ? "unlock_key is required without a root token" : "incorrect unlock key")
      }
      record.unlock()
    }
  }

  private func lock(over path: NamespacePath) -> NamespacePath? { state.namespaces.index { $0.lock(over: path) } }

  private func change(_ path: NamespacePath, _ edit: (inout NamespaceRecord) throws -> Void) throws -> NamespaceRecord {
    guard let record = try editor.change(at: top.path.appending(path), edit) else {
      throw EngineError.invalid("namespace not found")
    }
    return record
  }
}

extension Call {
  package var subtree: Subtree { get throws(EngineError) { Subtree(top: try namespace, state: try active.state) } }
}
