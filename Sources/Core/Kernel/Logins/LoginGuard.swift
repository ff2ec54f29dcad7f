internal import Cryptography
internal import EngineAPI
internal import JSONText
package import Primitives
internal import StorageAPI
package import UserLockout

/// Locks out users after too many failed logins. Failures are counted in memory. Locks are stored, so they survive a
/// restart.
package final class LoginGuard: Sendable {
  private static let allTypes = "all"
  /// Anybody can invent names, so their length and the number of stored locks are limited.
  private static let maxNameBytes = 256
  private static let maxStoredLocks = 4096

  private let lockout = Locked(UserLockout())
  /// When the stored locks end.
  private let storedLocks = Locked<[LoginUser: Timestamp]>([:])
  private let store: any LogicalStore
  private let rules: StringMap<LockoutRule>

  /// - Parameter rules: the rules of the configuration, by the type of auth method or `all`.
  init(store: any LogicalStore, rules: StringMap<LockoutRule>) {
    self.store = store
    self.rules = rules
  }

  /// Loads the stored locks and deletes the expired ones.
  func load(now: Timestamp) throws {
    for folder in try store.list(StoragePaths.lockedUsers, after: nil, limit: .max) {
      for name in try store.list(StoragePaths.lockedUsers + folder, after: nil, limit: .max) {
        let key = StoragePaths.lockedUsers + folder + name
        guard let stored = try store.get(key) else { continue }
        if let lock = try? LockoutRecord(encoded: stored.bytes), now < lock.until, folder.hasSuffix("/") {
          let user = LoginUser(mountAccessor: String(folder.dropLast()), name: lock.name)
          lockout.withLock { $0.restore(user, until: lock.until) }
          storedLocks.withLock { $0[user] = lock.until }
        } else {
          try delete(key)
        }
      }
    }
  }

  /// Performs a login unless the user is locked out, and counts failures.
  ///
  /// - Parameter name: returns the user's canonical name. It is not called while there are no failures at all.
  /// - Throws: 403 if the user is locked out, even if the lock was created while the login was running. So simultaneous
  ///   guesses get no more results than sequential ones.
  func guarded(
    _ mount: MountEntry, now: Timestamp, name: () throws -> String, login: () throws -> Reply
  ) throws -> Reply {
    let rule = rule(for: mount)
    if rule.isDisabled { return try login() }
    func user() throws -> LoginUser { LoginUser(mountAccessor: mount.accessor, name: Self.shortened(try name())) }
    func refuseLocked(_ user: LoginUser) throws {
      if lockout.withLock({ $0.isLocked(user, by: rule, now: now) }) {
        throw EngineError.denied.privatelyBecause("locked out after too many failed logins")
      }
    }

    if hasFailures { try refuseLocked(try user()) }
    let reply: Reply
    do { reply = try login() } catch let error as EngineError where error.code == .failedLogin {
      guard let user = try? user() else { throw error }
      try refuseLocked(user)
      if let end = lockout.withLock({ $0.failed(user, by: rule, now: now) }) { storeLock(user, until: end, now: now) }
      throw error
    }
    if hasFailures, case .login = reply.content {
      let user = try user()
      try refuseLocked(user)
      if lockout.withLock({ $0.unlock(user) }) { try? delete(Self.key(user)) }
    }
    return reply
  }

  /// The locked users of one mount, or of all mounts. Accessors and names are sorted.
  package func lockedUsers(accessor: String?, now: Timestamp) -> [(accessor: String, names: [String])] {
    var found: [(accessor: String, names: [String])] = []
    for user in lockout.withLock({ $0.locked(now: now) }) where accessor == nil || accessor == user.mountAccessor {
      if let last = found.indices.last, found[last].accessor == user.mountAccessor {
        found[last].names.append(user.name)
      } else {
        found.append((user.mountAccessor, [user.name]))
      }
    }
    return found
  }

  package func unlock(_ user: LoginUser) throws {
    lockout.withLock { _ = $0.unlock(user) }
    try delete(Self.key(user))
  }

  /// The mount's settings override the rules of the configuration.
  package func rule(for mount: MountEntry) -> LockoutRule {
    var rule = rules[mount.type] ?? rules[Self.allTypes] ?? LockoutRule()
    guard let overrides = mount.configuration.userLockout else { return rule }
    func value<Value>(_ name: String, _ read: (JSONValue) throws(FieldMismatch) -> Value) -> Value? {
      overrides[name].flatMap { raw in try? read(raw) }
    }
    if let threshold = value("lockout_threshold", Coercion.int), threshold > 0 { rule.threshold = threshold }
    if let time = value("lockout_duration", Coercion.duration), time > .zero { rule.duration = time }
    if let time = value("lockout_counter_reset_duration", Coercion.duration), time > .zero { rule.counterReset = time }
    if let isDisabled = value("lockout_disable", Coercion.bool) { rule.isDisabled = isDisabled }
    return rule
  }

  private var hasFailures: Bool { lockout.withLock { $0.count > 0 } }

  /// A long name ends with its digest, so it stays different from all others.
  private static func shortened(_ name: String) -> String {
    guard name.utf8.count > maxNameBytes else { return name }
    return String(decoding: name.utf8.prefix(128), as: UTF8.self) + "..."
      + Hex.encode(HashFunction.sha256.digest(of: Array(name.utf8)))
  }

  /// If this stores nothing, the lock still applies in this process.
  private func storeLock(_ user: LoginUser, until end: Timestamp, now: Timestamp) {
    let (hasRoom, replaced) = storedLocks.withLock { locks -> (Bool, LoginUser?) in
      let isFull = locks[user] == nil && locks.count >= Self.maxStoredLocks
      let expired = isFull ? locks.first { $0.value <= now }?.key : nil
      if let expired { locks[expired] = nil } else if isFull { return (false, nil) }
      locks[user] = end
      return (true, expired)
    }
    if let replaced { try? delete(Self.key(replaced)) }
    if hasRoom { try? store(user, until: end) }
  }

  /// Stores a lock, which applies from the next start on.
  package func store(_ user: LoginUser, until end: Timestamp) throws {
    var batch = WriteBatch()
    batch.put(Self.key(user), LockoutRecord(name: user.name, until: end).encoded)
    _ = try store.commit(batch)
  }

  private func delete(_ key: String) throws {
    guard try store.get(key) != nil else { return }
    var batch = WriteBatch()
    batch.delete(key)
    _ = try store.commit(batch)
  }

  /// The key contains a digest, because names can have any length.
  private static func key(_ user: LoginUser) -> String {
    StoragePaths.lockedUsers + user.mountAccessor + "/"
      + Hex.encode(HashFunction.sha256.digest(of: Array(user.name.utf8)))
  }
}

/// The lockout of one user, as it is stored.
struct LockoutRecord: Record {
  var name: String = ""
  var until: Timestamp = Timestamp(seconds: 0)

  static let schema: RecordSchema<LockoutRecord> = RecordSchema("a lockout") { lockout in
    lockout.state(\.name, "name").essential()
    lockout.state(\.until, "until").essential()
  }
}
