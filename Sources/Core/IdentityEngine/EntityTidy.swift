internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import LoginMFA
internal import Primitives
internal import Tokens

/// The endpoint `identity/entity/tidy`, which deletes entities that a login created automatically, that have not logged
/// in for a long time, and that nobody has customised or referred to.
enum EntityTidy {
  private static let unusedFor: Field<TimeSpan> = .duration(
    "unused_for", "How long ago the last login must be. At least 24h, and by default 2160h.")
  private static let mountAccessor: Field<String> = .string(
    "mount_accessor",
    """
    Only the entities of this auth method. Default: of all. Set it if policies or other systems refer to the IDs \
    of people.
    """)
  private static let dryRun: Field<Bool> = .bool("dry_run", "Only count, and change nothing.")
  /// The number of entities changed in one commit. It is small so that logins need not wait long, and no commit is too
  /// large.
  private static let batchSize: Int = 200

  static let route: Route<IdentityEngine> = Route(
    "entity/tidy", traits: [.sudo, .deletesByAge],
    fields: [unusedFor.description, mountAccessor.description, dryRun.description],
    summary: "Deletes unused entities",
    help: """
      An entity stays if it has a token, a name of its own, metadata, policies, a group, a second factor, several aliases, \
      or is disabled or named by an enforcement, an assignment or an emergency access. The next login makes a new one, \
      with another id. `unknown` counts those whose last login was never noted; for them, the time begins with this call.
      """,
    [.update: { try tidy($0, $1) }])

  private static func tidy(_ engine: IdentityEngine, _ call: Call) throws -> Reply {
    // Other endpoints only warn about unknown fields. Tidy refuses them, because a mistyped `dry_run` would delete
    // entities.
    let known: [String] = [unusedFor.name, mountAccessor.name, dryRun.name]
    if let other = call.fields.names.first(where: { !known.contains($0) }) {
      throw EngineError.invalid("unknown field \"\(other)\": use \(known.joined(separator: ", "))")
    }
    let age = try call[unusedFor] ?? .hours(2160)
    guard age >= .hours(24) else { throw EngineError.invalid("unused_for must be at least 24h") }
    let (store, mounts): (IdentityStore, MountTable) = try call.identity
    let accessor = try call[mountAccessor] ?? ""
    if !accessor.isEmpty, mounts.mount(accessor: accessor) == nil {
      throw EngineError.invalid("no auth method has this mount_accessor")
    }
    let state = try call.active.state
    let namespace = try call.namespace
    let needed = try neededIDs(engine, call)
    let candidates = try store.entities.filter { entity in
      guard isUntouched(entity), !needed.contains(entity.id),
        accessor.isEmpty || entity.aliases[0].mountAccessor == accessor,
        entity.lastLogin.map({ call.now - ($0 + Entity.loginPrecision) > age }) ?? true
      else { return false }
      return try store.directGroupIDs(of: entity.id).isEmpty
        && state.membershipsBelow(ofEntity: entity.id, from: namespace).isEmpty
    }
    var deleted = candidates.count { $0.lastLogin != nil }
    if try call[dryRun] != true {
      deleted = 0
      for start in stride(from: 0, to: candidates.count, by: batchSize) {
        deleted += try change(candidates[start...].prefix(batchSize), in: store, now: call.now)
      }
    }
    return .data(["deleted": .int(deleted), "unknown": .int(candidates.count { $0.lastLogin == nil })])
  }

  /// Deletes a batch of unused entities. An entity without a recorded last login is kept, and gets `now` as that time.
  /// - Returns: the number of deleted entities.
  private static func change(_ entities: ArraySlice<Entity>, in store: IdentityStore, now: Timestamp) throws -> Int {
    try store.change { changes in
      // Skip entities that a login or an administrator has changed since they were selected for deletion.
      for var entity in entities
      where store.entity(id: entity.id) == entity && store.directGroupIDs(of: entity.id).isEmpty {
        if entity.lastLogin == nil {
          entity.lastLogin = now
          changes.entities.append(entity)
        } else {
          changes.removedEntities.append(entity.id)
        }
      }
      return changes.removedEntities.count
    }
  }

  private static func isUntouched(_ entity: Entity) -> Bool {
    entity.hasGeneratedName && entity.policies.isEmpty
      && !entity.isDisabled
      && entity.metadata?.isEmpty != false && entity.mergedIDs == nil && entity.aliases.count == 1
      && entity.aliases[0].customMetadata?.isEmpty != false
  }

  private static func neededIDs(_ engine: IdentityEngine, _ call: Call) throws -> StringSet {
    let mfa = try call.mfa
    let emergency = try call.active.state.emergencyAccess
    var ids = StringSet(mfa.configuration.enforcements.flatMap(\.entityIDs))
    for method in mfa.configuration.methods { ids.formUnion(try mfa.enrolments.entityIDs(methodID: method.id)) }
    ids.formUnion(try engine.oidc.all(OIDCAssignment.self).flatMap(\.value.entityIDs))
    ids.formUnion(
      emergency.names.compactMap { emergency.properties($0, now: call.now)?["creator_entity_id"]?.stringValue })
    try call.tokens.forEachStored { ids.insert($0.entityID) }
    return ids
  }
}
