package import EngineAPI
package import Identity
internal import Primitives

/// The groups that an entity has in one namespace, direct and inherited.
package struct Membership: Sendable {
  package let namespace: Namespace
  package let groups: [Group]

  /// Sorted, and in lower case like all policy names.
  package var policies: [String] { StringSet(groups.flatMap(\.policies).map { $0.lowercased() }).sorted() }
}

/// A group can have members of the namespaces above its own. It stores their IDs, which are resolved at each use. So a
/// deletion or merge up there takes effect at once, and writes nothing to the descendants.
extension Namespace {
  /// This namespace and those above it, from the bottom up.
  package var lineage: some Sequence<Namespace> { sequence(first: self, next: \.parent) }

  /// The namespaces from `top` down to this one. Empty unless `top` contains it.
  func chain(from top: NamespaceID) -> [Namespace] {
    id == top ? [self] : Array(lineage.reversed().drop { $0.id != top })
  }

  /// This namespace or one above it; nil if none of them has the ID.
  func enclosing(_ other: NamespaceID) -> Namespace? { id == other ? self : parent?.enclosing(other) }

  /// True if `other` is this namespace or one above it.
  package func isWithin(_ other: NamespaceID) -> Bool { id == other || parent?.isWithin(other) == true }

  /// The groups of this namespace that contain an entity of `home`. Empty unless `home` contains this namespace.
  package func groups(ofEntity entityID: String, from home: NamespaceID) -> [Group] {
    memberships(ofEntity: entityID, from: home).last?.groups ?? []
  }

  /// One for each namespace from `home` down to this one. Empty if there is no such way, or no such entity.
  package func memberships(ofEntity entityID: String, from home: NamespaceID) -> [Membership] {
    guard let own = chain(from: home).first, let entity = own.identity.entity(ofTokens: entityID)
    else { return [] }
    let groups = own.identity.groups(of: entity.id)
    return [Membership(namespace: own, groups: groups)]
      + memberships(below: home, entity: entity, groupIDs: groups.map(\.id))
  }

  /// Continues the memberships in `home` down to this namespace.
  package func memberships(below home: NamespaceID, entity: Entity?, groupIDs: [String]) -> [Membership] {
    let entityIDs = entity?.allIDs ?? []
    return chain(from: home).dropFirst().reduce(into: []) { (found: inout [Membership], namespace) in
      let above = groupIDs + found.flatMap(\.groups).map(\.id)
      found.append(
        Membership(namespace: namespace, groups: namespace.identity.groups(containing: entityIDs, orGroups: above)))
    }
  }

  /// The current ID of an entity that can be a member here. Nil if neither this namespace nor one above has it.
  package func memberEntityID(_ id: String) -> String? {
    identity.entity(id: id)?.id ?? lineage.dropFirst().compactMap { $0.identity.entity(ofTokens: id)?.id }.first
  }

  /// True for the groups of this namespace and of those above it.
  package func acceptsMemberGroup(_ id: String) -> Bool { lineage.contains { $0.identity.group(id: id) != nil } }
}

extension Entity {
  /// With those of the entities that were merged into it.
  var allIDs: [String] { [id] + (mergedIDs ?? []) }
}
