internal import EngineAPI
internal import Primitives
internal import StorageAPI

/// Whether a tidy operation, which deletes expired SecretIDs, is running, and when the last one started.
struct Tidying {
  static let interval = TimeSpan.hours(1)
  var isRunning = false
  var last: Timestamp?

  /// Starts a tidy operation if none is running and if it is requested or due.
  ///
  /// - Returns: whether it started.
  mutating func start(now: Timestamp, isRequested: Bool) -> Bool {
    if isRunning { return false }
    if !isRequested {
      guard let last else {
        self.last = now
        return false
      }
      if now - last < Self.interval, !last.isAhead(of: now) { return false }
    }
    isRunning = true
    last = now
    return true
  }
}

extension AppRoleMethod {
  func tidy(_ call: Call) throws -> Reply {
    guard tidying.withLock({ $0.start(now: call.now, isRequested: true) }) else {
      return .warning("Tidy operation already in progress.", status: 202)
    }
    tidyInBackground(now: call.now)
    return .warning(
      "Tidy operation successfully started. Any information from the operation will be printed to Vault's server logs.",
      status: 202)
  }

  /// Deletes expired SecretIDs once per interval, so that they do not accumulate if no operator runs `tidy`.
  /// Each new SecretID asks for it.
  func work(now: Timestamp) throws -> Timestamp? {
    if tidying.withLock({ $0.start(now: now, isRequested: false) }) { tidyInBackground(now: now) }
    return nil
  }

  private func tidyInBackground(now: Timestamp) {
    let thread = BackgroundThread { [self] in
      do {
        let count = try deleteExpiredSecretIDs(now: now)
        context.log("deleted expired SecretIDs", ["mount": context.path(), "count": String(count)])
      } catch { context.log("failed to delete all expired SecretIDs", ["mount": context.path()]) }
      tidying.withLock { $0.isRunning = false }
    }
    guard let thread else {
      tidying.withLock { $0.isRunning = false }
      return
    }
    thread.detach()
  }

  /// Deletes all expired SecretIDs, and the accessors of SecretIDs that no longer exist.
  ///
  /// - Returns: the number of deleted SecretIDs.
  func deleteExpiredSecretIDs(now: Timestamp) throws -> Int {
    var count = 0
    try forEachName(in: roles.folder) { name in
      guard let role = try roles[name].get() else { return }
      try forEachName(in: Self.secretIDs(role)) { digest in
        guard let stored = try storage.get(Self.secretIDs(role) + digest),
          let secretID = try? SecretID(stored.bytes), let expires = secretID.expires, expires <= now
        else { return }
        try storage.transaction { transaction in try Self.destroy(digest: digest, of: role, &transaction) }
        count += 1
      }
      try forEachName(in: Self.accessors(role)) { accessor in
        try storage.transaction { transaction in
          guard let digest = try transaction.get(Self.accessors(role) + accessor) else { return }
          let key = Self.secretIDs(role) + String(decoding: digest, as: UTF8.self)
          if try transaction.get(key) == nil { transaction.delete(Self.accessors(role) + accessor) }
        }
      }
    }
    return count
  }

  private func forEachName(in folder: String, _ body: (String) throws -> Void) throws {
    var after: String?
    while true {
      let names = try storage.list(folder, after: after, limit: 256)
      for name in names { try body(name) }
      guard let last = names.last else { return }
      after = last
    }
  }
}
