internal import EngineAPI
internal import Identity
internal import Primitives
internal import Tokens
internal import UserLockout

/// The users that were deleted lately. A login that has checked its password before, or waits for its second factor,
/// must not get a token afterwards. Times are those of the monotonic clock.
final class DeletedUsers: Sendable {
  /// Longer than any login waits.
  private static let memory: TimeSpan = .hours(1)

  private let deletions: Locked<[LoginUser: UInt64]> = Locked([:])

  fileprivate func add(_ user: LoginUser) {
    let now = WallClock.monotonicNanoseconds()
    deletions.withLock { deletions in
      if deletions.count.isMultiple(of: 1024) {
        deletions = deletions.filter { now < $0.value + UInt64(Self.memory.nanoseconds) }
      }
      deletions[user] = now
    }
  }

  /// Ask after the token is stored: then either this or the deletion finds it.
  func hasOvertaken(_ login: Login) -> Bool {
    let user = LoginUser(mountAccessor: login.mountAccessor, name: login.grant.aliasName)
    return deletions.withLock { $0[user] }.map { $0 >= login.started } ?? false
  }
}

extension Session {
  package func endLogins(mountAccessor: String, name: String, loginFolder: String) throws -> Bool {
    guard let state, let namespace else { throw Failures.sealed }
    let user = LoginUser(mountAccessor: mountAccessor, name: name)
    state.deletedUsers.add(user)
    let tokens = NamespaceTokens(state.tokens, in: namespace.id)
    for spelling in try tokens.leaseNames(below: loginFolder) where spelling.lowercased() == name + "/" {
      try tokens.revokePrefix(loginFolder + spelling)
    }
    try namespace.identity.change { changes in
      guard var entity = namespace.identity.entity(mountAccessor: mountAccessor, alias: name) else { return }
      entity.aliases.removeAll { $0.isFor(mountAccessor: mountAccessor, name: name) }
      entity.updated = inbound.received
      changes.entities.append(entity)
    }
    try namespace.logins.unlock(user)
    let type = namespace.mounts.mount(accessor: mountAccessor)?.entry.configuration.tokenType
    return type == "batch" || type == "default-batch"
  }
}
