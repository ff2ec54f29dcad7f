internal import EngineAPI
internal import LDAPClient
internal import ManagedAccounts
internal import Primitives
internal import Rotations
internal import SecretMemory
internal import StorageAPI

/// Rotates the passwords of managed accounts.
extension LDAPMount {
  /// The maximum number of rotations before other background tasks of the mount run.
  private static let batchSize = 32
  /// How long a request waits for another one that changes the same account.
  private static let timeout = TimeSpan.seconds(30)

  func account(_ id: String) throws -> ManagedAccount? { try accounts[id].get() }

  /// Runs `body` with exclusive access to an account.
  func exclusively<R>(_ id: String, _ body: () throws -> R) throws -> R {
    guard let result = try rotations.withExclusiveAccess(to: id, timeout: Self.timeout, body) else {
      throw EngineError.list(status: 503, ["another request is changing this account; try again"])
    }
    return result
  }

  /// Rotates the password, or finishes an interrupted rotation, and schedules the next one. The caller has exclusive
  /// access to the account.
  /// - Returns: warnings.
  /// - Throws: `AccountError` if the directory failed. An unfinished rotation is retried later.
  @discardableResult
  func rotate(_ id: String, isBackground: Bool = false, endsCheckOut: Bool = false) throws -> [String] {
    try context.refuseWhilePaused()
    guard var account = try account(id) else { return [] }
    guard let configuration = try configuration() else { throw Self.notConfigured }
    let isResumed = account.newPassword != nil
    let password = try account.newPassword ?? newPassword(configuration)
    defer {
      if !isBackground, (try? self.account(id))?.newPassword != nil { rotations.scheduleRetry(id, context) }
    }
    let (outcome, isUnavailable): (Rotation.Outcome, Bool) = try withSession(isBackground: isBackground) {
      session, configuration in
      let known = account.identity
      let entry = try identify(&account, session, configuration)
      defer { if known != account.identity { rotations.conflicts.invalidate() } }
      if let text = EntryOwners([], engine: try identifyEngine(session, configuration)).conflict(of: account) {
        throw AccountError(text)
      }
      var target = AccountPassword(
        mount: self, session: session, configuration: configuration, account: account, entry: entry,
        endsCheckOut: endsCheckOut, password: password)
      return (try Rotation(.password, resuming: isResumed ? .recorded : nil).run(&target), target.isUnavailable)
    }
    try report(of: account).note(outcome)
    if let reason = outcome.failure {
      if isResumed, !outcome.isUnfinished {
        return try rotate(id, isBackground: isBackground, endsCheckOut: endsCheckOut)
      }
      throw AccountError(reason, effect: outcome.isUnfinished ? .unknown : .none, isUnavailable: isUnavailable)
    }
    if let role = account.staticRole {
      context.report(
        ChangeEvent(
          "ldap/rotate", path: "rotate-role/" + role, dataPath: "static-cred/" + role, metadata: ["name": role]))
    }
    return outcome.warnings
  }

  func report(of account: ManagedAccount) -> RotationReport {
    RotationReport(context, name: account.username, path: account.title)
  }

  func delete(account id: String, in transaction: inout Transaction) throws {
    if let account = try accounts[id].get(in: &transaction) { report(of: account).delete(in: &transaction) }
    transaction.delete(accounts[id].key)
  }

  /// Changes the stored account. Does nothing if it no longer exists.
  /// - Returns: when its next rotation is due.
  @discardableResult
  func update(_ id: String, _ change: (inout ManagedAccount, inout Transaction) throws -> Void) throws -> Timestamp? {
    try storage.transaction { transaction in
      guard var account = try accounts[id].get(in: &transaction) else { return nil }
      try change(&account, &transaction)
      accounts[id].put(account, in: &transaction)
      return account.due
    }
  }

  // MARK: Schedule

  func schedule(_ id: String, at due: Timestamp?) {
    guard let due else { return rotations.queue.withLock { $0.cancel(id) } }
    rotations.queue.withLock { $0.schedule(id, at: due) }
    rotations.queue.withLock { $0.noteClock(context.clock.now()) }
    context.requestWork(due)
  }

  /// Rotates the passwords that are due. Returns when the next rotation is due.
  func rotateDueAccounts(now: Timestamp) throws -> Timestamp? {
    if !rotations.queue.withLock({ $0.isFilled }) { try fillQueue(now) }
    rotations.queue.withLock { $0.noteClock(now) }
    // After the directory was unreachable, skip the other accounts. Each attempt would run into a timeout.
    var isUnavailable = false
    for id in rotations.queue.withLock({ $0.takeDue(now, limit: Self.batchSize) }) {
      let done: Void? = rotations.withExclusiveAccess(to: id, timeout: .zero) {
        if isUnavailable { return rotations.queue.withLock { $0.failed(id, at: now) } }
        rotateIfDue(id, now: now, &isUnavailable)
      }
      if done == nil { rotations.queue.withLock { $0.postpone(id, until: now + .seconds(1)) } }
    }
    return rotations.queue.withLock { $0.next() }
  }

  private func fillQueue(_ now: Timestamp) throws {
    var times: StringMap<Timestamp> = [:]
    for id in try accounts.names() {
      do {
        guard let account = try account(id) else { continue }
        times[id] = account.newPassword == nil ? account.due(at: now) : now
      } catch StoreError.damaged(let reason) {
        context.log("the password of an account is not rotated, because its record cannot be read", ["error": reason])
      }
    }
    let filled = times
    rotations.queue.withLock { $0.fill(filled) }
  }

  private func rotateIfDue(_ id: String, now: Timestamp, _ isUnavailable: inout Bool) {
    var username = ""
    do {
      guard let account = try account(id) else { return schedule(id, at: nil) }
      username = account.username
      if account.newPassword == nil {
        guard let due = account.due(at: now) else { return schedule(id, at: nil) }
        if due > now { return rotations.queue.withLock { $0.schedule(id, at: due) } }
        if context.delaysTimedWork() { return rotations.queue.withLock { $0.postpone(id, until: now + .seconds(1)) } }
      }
      try rotate(id, isBackground: true)
    } catch {
      let reason = (error as? AccountError)?.message ?? (error as? EngineError)?.description ?? "internal error"
      isUnavailable = (error as? AccountError)?.isUnavailable ?? false
      context.log(
        "a password could not be rotated; the rotation will be retried", ["username": username, "error": reason])
      context.probes.noteFailure(isUrgent: true)
      let problem = EngineProblem(.rotation, of: username.isEmpty ? id : username, error: reason)
      rotations.queue.withLock { $0.failed(id, at: now, problem: problem) }
    }
  }
}
