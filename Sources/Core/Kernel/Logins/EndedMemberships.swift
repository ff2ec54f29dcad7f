internal import Identity
package import Primitives

extension Session {
  package func endMemberships(
    mountAccessor: String, name: String, except groups: [String],
    ifLastLogin isAlike: (_ aliasMetadata: StringMap<String>) throws -> Bool
  ) throws {
    guard let identity = namespace?.identity, let entity = identity.entity(mountAccessor: mountAccessor, alias: name),
      let alias = entity.aliases.first(where: { $0.mountAccessor == mountAccessor && $0.name == name }),
      try isAlike(alias.metadata ?? [:])
    else { return }
    try identity.leaveExternalGroups(entity.id, mountAccessor: mountAccessor, except: groups, now: inbound.received)
  }
}
