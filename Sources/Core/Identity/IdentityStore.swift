import EngineAPI
package import Primitives
package import StorageAPI

/// Stores entities and groups, one record each. All of them are also in memory with their indexes, so logins and
/// requests need no storage access.
///
/// Changes are serialised. Each is decided with the indexes, committed as one batch, and then becomes visible to
/// readers.
package final class IdentityStore: Sendable {
  private static let entityFolder = "identity/entity/"
  package static let groupFolder = "identity/group/"

  private let store: any LogicalStore
  private let random: RandomSource
  private let isMounted: @Sendable (_ accessor: String) -> Bool
  private let index = Locked(IdentityIndex())
  private let changing = FiberMutex(())
  private let changes = Locked<UInt64>(0)
  /// Storage keys that another node has changed, with the number of the change.
  private let invalidated = Locked<StringMap<UInt64>>([:])

  /// - Parameter isMounted: whether an auth method is enabled. Aliases outlive their methods.
  package init(
    store: any LogicalStore, random: RandomSource,
    isMounted: @escaping @Sendable (_ accessor: String) -> Bool = { _ in true }
  ) {
    self.store = store
    self.random = random
    self.isMounted = isMounted
  }

  /// Reads everything from storage.
  /// - Throws: `StoreError`. `.damaged` if a record cannot be read.
  package func load() throws {
    var loaded = IdentityIndex()
    for name in try store.list(Self.entityFolder, after: nil, limit: .max) {
      guard let stored = try store.get(Self.entityFolder + name) else { continue }
      guard let entity = Entity(bytes: stored.bytes) else {
        throw StoreError.damaged("an entity cannot be read; restore a snapshot")
      }
      loaded.put(entity)
    }
    for name in try store.list(Self.groupFolder, after: nil, limit: .max) {
      guard let stored = try store.get(Self.groupFolder + name) else { continue }
      guard let group = Group(bytes: stored.bytes) else {
        throw StoreError.damaged("a group cannot be read; restore a snapshot")
      }
      loaded.put(group)
    }
    index.withLock { $0 = loaded }
  }

  /// The IDs of the members of stored groups that are not stored here themselves. It needs no loaded store.
  package static func foreignMemberIDs(in store: any LogicalStore) throws -> StringSet {
    let groupIDs = try store.list(groupFolder, after: nil, limit: .max)
    if groupIDs.isEmpty { return [] }
    // With a damaged group the store cannot be loaded, so it gives nothing to anybody.
    let groups = try groupIDs.compactMap { try store.get(groupFolder + $0).flatMap { Group(bytes: $0.bytes) } }
    return StringSet(groups.flatMap { $0.memberEntityIDs + $0.memberGroupIDs })
      .subtracting(StringSet(try groupIDs + store.list(entityFolder, after: nil, limit: .max)))
  }

  // MARK: Changes of other nodes

  /// Another node has changed the record with this storage key. The next `reloadInvalidated` reads it.
  package func invalidate(storageKey: String) {
    let number = changes.withLock { changes -> UInt64 in
      changes &+= 1
      return changes
    }
    invalidated.withLock { $0[storageKey] = number }
  }

  /// Reads the records that other nodes have changed.
  package func reloadInvalidated() throws {
    if invalidated.withLock({ $0.isEmpty }) { return }
    try changing.withLock { (_) throws in
      let keys = invalidated.withLock { $0 }
      var entities: [Entity] = []
      var groups: [Group] = []
      for key in keys.keys {
        guard let stored = try store.get(key) else { continue }
        if let entity = key.hasPrefix(Self.entityFolder) ? Entity(bytes: stored.bytes) : nil { entities.append(entity) }
        if let group = key.hasPrefix(Self.groupFolder) ? Group(bytes: stored.bytes) : nil { groups.append(group) }
      }
      index.withLock { index in
        // First all removals, because an alias can move from one entity to another.
        for key in keys.keys {
          if key.hasPrefix(Self.entityFolder) {
            index.removeEntity(String(key.dropFirst(Self.entityFolder.count)))
          } else {
            index.removeGroup(String(key.dropFirst(Self.groupFolder.count)))
          }
        }
        for entity in entities { index.put(entity) }
        for group in groups { index.put(group) }
      }
      changes.withLock { $0 &+= 1 }
      // A record that has changed again meanwhile stays.
      invalidated.withLock { invalidated in
        for (key, number) in keys where invalidated[key] == number { invalidated[key] = nil }
      }
    }
  }

  /// Increases with each change.
  package var generation: UInt64 { changes.withLock { $0 } }

  // MARK: Looking up

  package func entity(id: String) -> Entity? { index.withLock { $0.entities[id] } }
  /// The entity of a token that contains this id. The entity may have been merged into another one.
  package func entity(ofTokens id: String) -> Entity? { index.withLock { $0.entity(ofTokens: id) } }
  package func entity(name: String) -> Entity? { index.withLock { $0.entity(name: name) } }
  package func entity(aliasID: String) -> Entity? { index.withLock { $0.entity(aliasID: aliasID) } }
  package func entity(mountAccessor: String, alias name: String) -> Entity? {
    index.withLock { $0.entity(alias: AliasKey(mountAccessor: mountAccessor, name: name)) }
  }
  /// The entity with the newest alias in the mount that has this metadata.
  package func entity(mountAccessor: String, aliasMetadata: StringMap<String>) -> Entity? {
    func time(_ entity: Entity) -> Timestamp? {
      let aliases = entity.aliases.filter { alias in
        alias.mountAccessor == mountAccessor
          && aliasMetadata.allSatisfy { name, value in alias.metadata?[name].map { $0 == value } ?? false }
      }
      return aliases.map(\.updated).max()
    }
    let all = index.withLock { $0.entities }
    let found = all.values.compactMap { entity in time(entity).map { (entity: entity, time: $0) } }
    return found.max { $0.time < $1.time }?.entity
  }
  /// What tables, approvals and audit entries call the entity of a token. Empty without an entity.
  package func personName(of entityID: String) -> String {
    guard let entity = entity(ofTokens: entityID) else { return "" }
    // Every request needs the lock, so only the lookup takes it.
    return entity.personName { lowercaseName in index.withLock { $0.hasNamesakes(lowercaseName) } }
  }

  /// `groups(containing:orGroups:)` as it would be after these groups were stored.
  package func groups(after changes: [Group]) -> (_ entityIDs: [String], _ groupIDs: [String]) -> [Group] {
    var changed = index.withLock { $0 }
    for group in changes { changed.put(group) }
    return changed.groups(containing:orGroups:)
  }

  package func group(id: String) -> Group? { index.withLock { $0.groups[id] } }
  package func group(name: String) -> Group? { index.withLock { $0.group(name: name) } }
  package func group(aliasID: String) -> Group? { index.withLock { $0.group(aliasID: aliasID) } }
  package func group(mountAccessor: String, alias name: String) -> Group? {
    index.withLock { $0.group(alias: AliasKey(mountAccessor: mountAccessor, name: name)) }
  }

  /// Sorted by id.
  package var entities: [Entity] { index.withLock { Array($0.entities.values) }.sorted { $0.id < $1.id } }
  /// Sorted. Looking them up one at a time needs far less memory than `entities`.
  package var entityIDs: [String] { index.withLock { Array($0.entities.keys) }.sorted() }
  package var entityCount: Int { index.withLock { $0.entities.count } }
  /// Sorted by id.
  package var groups: [Group] { index.withLock { Array($0.groups.values) }.sorted { $0.id < $1.id } }

  package func directGroupIDs(of entityID: String) -> [String] { index.withLock { $0.directGroups(of: entityID) } }
  package func inheritedGroupIDs(of entityID: String) -> [String] {
    index.withLock { $0.inheritedGroups(of: entityID) }
  }
  package func parentIDs(of groupID: String) -> [String] { index.withLock { $0.parents(of: groupID) } }
  /// All groups of the entity, direct and inherited.
  package func groups(of entityID: String) -> [Group] { index.withLock { $0.groups(of: entityID) } }

  /// All groups of this store that contain one of these entities or groups, which can be those of a namespace above.
  package func groups(containing entityIDs: [String], orGroups groupIDs: [String]) -> [Group] {
    index.withLock { $0.groups(containing: entityIDs, orGroups: groupIDs) }
  }

  /// The policies that the entity and its groups add to its tokens: sorted, and in lower case like all policy names.
  package func policies(of entityID: String) -> [String] {
    index.withLock { index in
      guard let entity = index.entity(ofTokens: entityID) else { return [] }
      let policies = entity.policies + index.groups(of: entity.id).flatMap(\.policies)
      return policies.isEmpty ? [] : StringSet(policies.map { $0.lowercased() }).sorted()
    }
  }

  // MARK: Logins

  package struct Login: Sendable {
    package var entity: Entity
    package var isNew: Bool
  }

  /// Returns the entity of a login, and creates it if necessary. Stores the metadata from the auth method. The entity
  /// becomes a member of the external groups in `groupAliases`, and leaves the other external groups of the auth
  /// method, and those for which no method vouches.
  /// - Parameter isExact: refuses the login if its alias exists in another letter case.
  package func login(
    mountAccessor: String, isLocal: Bool = false, name: String, isExact: Bool = false, metadata: StringMap<String>,
    customMetadata: StringMap<String> = [:], groupAliases: [String], now: Timestamp
  ) throws -> Login {
    /// The alias with the metadata of this login.
    func withLoginMetadata(_ alias: Alias) -> Alias {
      var alias = alias
      alias.metadata = metadata.isEmpty ? nil : metadata
      if alias.customMetadata == nil && !customMetadata.isEmpty { alias.customMetadata = customMetadata }
      return alias
    }
    // Most logins change nothing and need no lock.
    if let existing = entity(mountAccessor: mountAccessor, alias: name), groupAliases.isEmpty,
      let alias = existing.aliases.first(where: { $0.isFor(mountAccessor: mountAccessor, name: name) }),
      !isExact || alias.name == name, withLoginMetadata(alias) == alias, !existing.lacksLogin(at: now),
      !isInExternalGroup(existing.id, of: mountAccessor)
    {
      return Login(entity: existing, isNew: false)
    }
    return try changing.withLock { (_) throws in
      var changes = Changes()
      var entity: Entity
      let existing = self.entity(mountAccessor: mountAccessor, alias: name)
      if let existing {
        if isExact, !existing.aliases.contains(where: { $0.mountAccessor == mountAccessor && $0.name == name }) {
          throw EngineError.denied("the entity of this login has an alias in another letter case")
        }
        entity = existing
      } else {
        entity = Entity(id: random.uuid(), name: unusedName("entity_"), now: now)
        entity.aliases = [
          Alias(
            id: random.uuid(), canonicalID: entity.id, mountAccessor: mountAccessor, name: name, local: isLocal,
            now: now)
        ]
      }
      if let aliasIndex = entity.aliases.firstIndex(where: { $0.isFor(mountAccessor: mountAccessor, name: name) }),
        existing == nil || withLoginMetadata(entity.aliases[aliasIndex]) != entity.aliases[aliasIndex]
      {
        entity.aliases[aliasIndex] = withLoginMetadata(entity.aliases[aliasIndex])
        entity.aliases[aliasIndex].updated = now
      }
      if entity.lacksLogin(at: now) { entity.lastLogin = now }
      if entity != existing { changes.entities.append(entity) }
      changes.groups += externalGroupChanges(entity.id, mountAccessor: mountAccessor, groupAliases, now: now)
      try commit(changes)
      return Login(entity: entity, isNew: existing == nil)
    }
  }

  /// Updates the memberships in the external groups of an auth method, as a login does.
  package func updateExternalGroups(
    of entityID: String, mountAccessor: String, groupAliases: [String], now: Timestamp
  ) throws {
    if groupAliases.isEmpty, !isInExternalGroup(entityID, of: mountAccessor) { return }
    try changing.withLock { (_) throws in
      var changes = Changes()
      changes.groups = externalGroupChanges(entityID, mountAccessor: mountAccessor, groupAliases, now: now)
      if !changes.groups.isEmpty { try commit(changes) }
    }
  }

  /// Like `updateExternalGroups`, but the entity joins no group.
  /// - Parameter groupAliases: nil keeps all memberships for which an auth method vouches.
  package func leaveExternalGroups(
    _ entityID: String, mountAccessor: String, except groupAliases: [String]?, now: Timestamp
  ) throws {
    guard isInExternalGroup(entityID, of: mountAccessor) else { return }
    try changing.withLock { (_) throws in
      let methods = methods(of: entityID, loggedInAt: mountAccessor)
      var changes = Changes()
      changes.groups = externalGroupChanges(entityID, mountAccessor: mountAccessor, groupAliases ?? [], now: now)
        .filter { changed in
          !changed.memberEntityIDs.contains(entityID)
            && (groupAliases != nil || group(id: changed.id)?.lacksMethod(for: entityID, knownTo: methods) == true)
        }
      if !changes.groups.isEmpty { try commit(changes) }
    }
  }

  /// The external groups in which a login adds, confirms or removes its entity, with their new members.
  private func externalGroupChanges(
    _ entityID: String, mountAccessor: String, _ groupAliases: [String], now: Timestamp
  ) -> [Group] {
    let methods = methods(of: entityID, loggedInAt: mountAccessor)
    let memberships = StringSet(directGroupIDs(of: entityID))
    return index.withLock({ Array($0.groups.values) }).compactMap { group in
      guard group.followsLogins(at: mountAccessor, of: entityID, knownTo: methods) else { return nil }
      let shouldBeMember = groupAliases.contains { group.alias?.isFor(mountAccessor: mountAccessor, name: $0) == true }
      guard memberships.contains(group.id) != shouldBeMember || group.unconfirmedMemberIDs.contains(entityID) else {
        return nil
      }
      var group = group
      if shouldBeMember { group.admit(entityID) } else { group.removeMember(entityID) }
      group.updated = now
      group.modifyIndex &+= 1
      if group.memberEntityIDs.isEmpty { group.emptiedLists[.memberEntities] = group.modifyIndex }
      return group
    }
  }

  private func isInExternalGroup(_ entityID: String, of mountAccessor: String) -> Bool {
    let methods = methods(of: entityID, loggedInAt: mountAccessor)
    return index.withLock { index in
      index.directGroups(of: entityID).contains {
        index.groups[$0]?.followsLogins(at: mountAccessor, of: entityID, knownTo: methods) == true
      }
    }
  }

  /// The accessors of the auth methods that can vouch for the entity: the one in use, and the enabled ones in which it
  /// has an alias.
  private func methods(of entityID: String, loggedInAt mountAccessor: String) -> StringSet {
    let others = entity(id: entityID)?.aliases.map(\.mountAccessor).filter { $0 != mountAccessor && isMounted($0) }
    return StringSet([mountAccessor] + (others ?? []))
  }

  // MARK: Changing

  /// The changes of a request, committed together.
  package struct Changes {
    package var entities: [Entity] = []
    package var groups: [Group] = []
    package var removedEntities: [String] = []
    package var removedGroups: [String] = []

    package init() {}

    /// Edits a group, including earlier edits in the same request. Does nothing if the group does not exist.
    package mutating func edit(group id: String, of store: IdentityStore, _ change: (inout Group) -> Void) {
      guard var group = groups.first(where: { $0.id == id }) ?? store.group(id: id) else { return }
      let hadMembers = !group.memberEntityIDs.isEmpty
      change(&group)
      group.modifyIndex &+= 1
      if hadMembers && group.memberEntityIDs.isEmpty { group.emptiedLists[.memberEntities] = group.modifyIndex }
      groups.removeAll { $0.id == id }
      groups.append(group)
    }
  }

  /// Runs `body` with exclusive access, and commits its changes.
  package func change<R>(_ body: (inout Changes) throws -> R) throws -> R {
    try changing.withLock { (_) throws in
      var changes = Changes()
      let result = try body(&changes)
      try commit(changes)
      return result
    }
  }

  private func commit(_ changes: Changes) throws {
    var batch = WriteBatch()
    for entity in changes.entities { batch.put(Self.entityFolder + entity.id, entity.bytes) }
    for group in changes.groups { batch.put(Self.groupFolder + group.id, group.bytes) }
    for id in changes.removedEntities { batch.delete(Self.entityFolder + id) }
    for id in changes.removedGroups { batch.delete(Self.groupFolder + id) }
    if batch.isEmpty { return }
    _ = try store.commit(batch)
    index.withLock { index in
      for id in changes.removedEntities { index.removeEntity(id) }
      for id in changes.removedGroups { index.removeGroup(id) }
      for entity in changes.entities { index.put(entity) }
      for group in changes.groups { index.put(group) }
    }
    self.changes.withLock { $0 &+= 1 }
  }

  /// Whether making `member` a member of `group` would create a cycle.
  package func wouldCreateCycle(group: String, member: String) -> Bool {
    index.withLock { $0.wouldCreateCycle(group: group, member: member) }
  }

  /// A random name that is not in use.
  package func unusedName(_ prefix: String) -> String {
    while true {
      let name = prefix + Hex.encode(random.bytes(4))
      if entity(name: name) == nil && group(name: name) == nil { return name }
    }
  }

  package func newID() -> String { random.uuid() }
}
