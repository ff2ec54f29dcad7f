internal import Primitives

/// All entities and groups with indexes for each kind of lookup. Replacing an entity or a group updates the indexes.
struct IdentityIndex: Sendable {
  private(set) var entities: StringMap<Entity> = [:]
  private(set) var groups: StringMap<Group> = [:]
  private var entityByName: StringMap<String> = [:]
  private var entityByAlias: [AliasKey: String] = [:]
  private var entityByAliasID: StringMap<String> = [:]
  private var entityByMergedID: StringMap<String> = [:]
  /// How many entities have each readable name, in lower case.
  private var namesakes: StringMap<Int> = [:]
  private var groupByName: StringMap<String> = [:]
  private var groupByAlias: [AliasKey: String] = [:]
  private var groupByAliasID: StringMap<String> = [:]
  private var groupsOfEntity: StringMap<StringSet> = [:]
  private var parentsOfGroup: StringMap<StringSet> = [:]

  // MARK: Looking up

  /// Names of entities and groups are compared without regard to case.
  func entity(name: String) -> Entity? { entityByName[name.lowercased()].flatMap { entities[$0] } }
  func entity(alias key: AliasKey) -> Entity? { entityByAlias[key].flatMap { entities[$0] } }
  func entity(aliasID: String) -> Entity? { entityByAliasID[aliasID].flatMap { entities[$0] } }
  /// The entity of a token that contains this id: the entity itself, or the one into which it was merged.
  func entity(ofTokens id: String) -> Entity? { entities[id] ?? entityByMergedID[id].flatMap { entities[$0] } }
  func hasNamesakes(_ lowercaseName: String) -> Bool { namesakes[lowercaseName] ?? 0 > 1 }

  func group(name: String) -> Group? { groupByName[name.lowercased()].flatMap { groups[$0] } }
  func group(alias key: AliasKey) -> Group? { groupByAlias[key].flatMap { groups[$0] } }
  func group(aliasID: String) -> Group? { groupByAliasID[aliasID].flatMap { groups[$0] } }

  func directGroups(of entityID: String) -> [String] { groupsOfEntity[entityID]?.sorted() ?? [] }
  func parents(of groupID: String) -> [String] { (parentsOfGroup[groupID] ?? []).sorted() }

  /// The groups that contain the entity only through other groups.
  func inheritedGroups(of entityID: String) -> [String] {
    let direct = groupsOfEntity[entityID] ?? []
    return ancestors(of: direct).subtracting(direct).sorted()
  }

  private func ancestors(of groups: StringSet) -> StringSet {
    var found: StringSet = []
    var open = Array(groups)
    while let next = open.popLast() {
      for parent in parentsOfGroup[next] ?? [] where found.insert(parent).inserted { open.append(parent) }
    }
    return found
  }

  /// Whether making `member` a member of `group` would create a cycle.
  func wouldCreateCycle(group: String, member: String) -> Bool {
    group == member || ancestors(of: [group]).contains(member)
  }

  /// All groups of the entity, direct and inherited.
  func groups(of entityID: String) -> [Group] {
    guard let direct = groupsOfEntity[entityID] else { return [] }
    return direct.union(ancestors(of: direct)).sorted().compactMap { groups[$0] }
  }

  /// All groups that contain one of these entities or groups, directly or not.
  func groups(containing entityIDs: [String], orGroups groupIDs: [String]) -> [Group] {
    let direct = StringSet(entityIDs.flatMap(directGroups) + groupIDs.flatMap(parents))
    return direct.union(ancestors(of: direct)).sorted().compactMap { groups[$0] }
  }

  // MARK: Changing

  mutating func put(_ entity: Entity) {
    removeEntity(entity.id)
    entities[entity.id] = entity
    entityByName[entity.name.lowercased()] = entity.id
    namesakes[entity.readableName.lowercased(), default: 0] += 1
    for alias in entity.aliases {
      entityByAlias[alias.key] = entity.id
      entityByAliasID[alias.id] = entity.id
    }
    for id in entity.mergedIDs ?? [] { entityByMergedID[id] = entity.id }
  }

  mutating func removeEntity(_ id: String) {
    guard let old = entities.removeValue(forKey: id) else { return }
    entityByName[old.name.lowercased()] = nil
    let readable = old.readableName.lowercased()
    namesakes[readable] = namesakes[readable].flatMap { $0 > 1 ? $0 - 1 : nil }
    for alias in old.aliases {
      entityByAlias[alias.key] = nil
      entityByAliasID[alias.id] = nil
    }
    for merged in old.mergedIDs ?? [] { entityByMergedID[merged] = nil }
  }

  mutating func put(_ group: Group) {
    removeGroup(group.id)
    groups[group.id] = group
    groupByName[group.name.lowercased()] = group.id
    if let alias = group.alias {
      groupByAlias[alias.key] = group.id
      groupByAliasID[alias.id] = group.id
    }
    for entity in group.memberEntityIDs { groupsOfEntity[entity, default: []].insert(group.id) }
    for member in group.memberGroupIDs { parentsOfGroup[member, default: []].insert(group.id) }
  }

  mutating func removeGroup(_ id: String) {
    guard let old = groups.removeValue(forKey: id) else { return }
    groupByName[old.name.lowercased()] = nil
    if let alias = old.alias {
      groupByAlias[alias.key] = nil
      groupByAliasID[alias.id] = nil
    }
    for entity in old.memberEntityIDs {
      groupsOfEntity[entity]?.remove(id)
      if groupsOfEntity[entity]?.isEmpty == true { groupsOfEntity[entity] = nil }
    }
    for member in old.memberGroupIDs {
      parentsOfGroup[member]?.remove(id)
      if parentsOfGroup[member]?.isEmpty == true { parentsOfGroup[member] = nil }
    }
  }
}
