package import EngineAPI
internal import JSONText
package import LDAPClient
internal import LoginBrakes
package import Primitives
package import Rotations
package import SecretMemory
internal import StorageAPI

/// The account with which a mount logs in to the directory (`binddn`). Its password can be rotated.
///
/// The new password is stored before the directory receives it. If the server stops in between, either the old or the
/// new one is correct, and the next login tries both.
package final class BindAccount: Sendable {
  /// The storage key of a new password that the directory may not know.
  private static let pendingPasswordKey = "pending-bindpass"
  /// The member of the configuration with the time of the last rotation.
  package static let lastRotationMember = "last_bind_password_rotation"

  private let context: MountContext
  /// The storage key of the configuration. The record has the members of `LDAPConfiguration`.
  private let configurationKey: String
  /// Allows one rotation at a time.
  private let rotation = FiberMutex(())
  private let refused: RefusedLogins

  package init(context: MountContext, configurationKey: String) {
    self.context = context
    self.configurationKey = configurationKey
    refused = RefusedLogins(context)
  }

  /// What a rotation needs. It is asked for while no other rotation runs.
  package struct Setup {
    let account: DirectoryAccount
    let schema: PasswordSchema
    let isPhrase: Bool
    let session: any DirectorySession

    package init(_ account: DirectoryAccount, _ schema: PasswordSchema, isPhrase: Bool, session: any DirectorySession) {
      self.account = account
      self.schema = schema
      self.isPhrase = isPhrase
      self.session = session
    }
  }

  /// Each attempt can be a failed login, and directories lock accounts for those.
  private static let pauseAfterFailure: TimeSpan = .minutes(1)

  private var report: RotationReport { RotationReport(context, name: "config", path: "config") }

  /// Finishes an interrupted rotation first, because its password may be the only one that works.
  /// - Throws: `LDAPError` if the directory cannot be reached, or refuses the current password.
  package func rotate(_ setup: () throws -> Setup, to password: () throws -> SecretBytes) throws -> Rotation.Outcome {
    try context.refuseWhilePaused()
    return try rotation.withLock { (_) throws in
      defer { context.requestWork(context.clock.now() + .seconds(1)) }
      var isRotated = false
      defer { if isRotated { context.probes.noteSuccess() } else { context.probes.noteFailure() } }
      if let earlier = try resume(setup), earlier.isUnfinished { return earlier }
      let setup = try setup()
      let password = try password()
      try setup.session.bind(setup.account, password: setup.account.password)
      let outcome = try run(setup, password, resuming: nil)
      isRotated = outcome.failure == nil
      return outcome
    }
  }

  /// For background work. Returns when to try again.
  package func finishRotation(now: Timestamp, _ setup: () throws -> Setup) throws -> Timestamp? {
    guard try pendingPassword() != nil else { return nil }
    return try rotation.withLock { (_) throws in
      do { if try resume(setup)?.isUnfinished != true { return nil } } catch let error as LDAPError {
        try report.note(.unfinished(error.description))
      }
      context.probes.noteFailure()
      return now + Self.pauseAfterFailure
    }
  }

  /// For a configuration that is deleted, or gets another password.
  package func forgetRotation(in transaction: inout Transaction) throws {
    refused.removeAll(in: &transaction)
    transaction.delete(Self.pendingPasswordKey)
    try report.set([.rotation: nil], in: &transaction)
  }

  private func resume(_ setup: () throws -> Setup) throws -> Rotation.Outcome? {
    try pendingPassword().map { try run(setup(), $0, resuming: .recorded) }
  }

  private func run(_ setup: Setup, _ password: SecretBytes, resuming stage: Rotation.Stage?) throws -> Rotation.Outcome
  {
    var target = Target(owner: self, setup: setup, password: password)
    let outcome = try Rotation(.ownPassword, resuming: stage).run(&target)
    // A login may have finished it meanwhile.
    if outcome.isUnfinished, currentAccount()?.password == password { return .rotated }
    try report.note(outcome)
    return outcome
  }

  private struct Target: RotationTarget {
    let owner: BindAccount
    let setup: Setup
    let password: SecretBytes

    func record(_ stage: Rotation.Stage) throws {
      try owner.context.storage.put(BindAccount.pendingPasswordKey, password.withBytes { Array($0) })
    }

    func apply() -> ChangeResult {
      do throws(LDAPError) {
        try setup.session.bind(setup.account, password: setup.account.password)
        let entry = try setup.session.entry(of: setup.account)
        return setup.session.setPassword(password, of: entry, setup.schema, isPhrase: setup.isPhrase)
      } catch { return .unavailable(error.description) }
    }

    func verify(_ value: Rotation.Value) -> Verification {
      var account = setup.account
      if value == .new { account.password = password }
      return setup.session.verify(account)
    }

    func publish(unverifiedReason: String?) throws { try owner.promote(password, for: setup.account) }
    func forget() throws { try owner.context.storage.transaction { try owner.forgetRotation(in: &$0) } }
  }

  /// Authenticates the session. Returns the account with the password that the directory knows.
  @discardableResult
  package func bind(
    _ session: any DirectorySession, as account: DirectoryAccount
  ) throws(LDAPError) -> DirectoryAccount {
    try brake(of: account).attempt(
      braked: { LDAPError(.invalidCredentials, $0) }, isRefusal: { $0.kind == .invalidCredentials },
      { () throws(LDAPError) in try tryPasswords(session, of: account) })
  }

  /// Why a check must not bind. Nil if it may.
  package func objectionToCheck() throws -> String? {
    try currentAccount().flatMap { try brake(of: $0).objectionToCheck }.map { "the directory refuses binddn: " + $0 }
  }

  package func permitOneBind() throws { try currentAccount().map(brake)?.permitOneAttempt() }

  private func brake(of account: DirectoryAccount) throws(LDAPError) -> LoginBrake {
    let passwords = [account.password] + (try pendingPassword().map { [$0] } ?? [])
    return refused.brake(for: [account.principal ?? account.name], passwords: passwords)
  }

  private func tryPasswords(
    _ session: any DirectorySession, of account: DirectoryAccount
  ) throws(LDAPError) -> DirectoryAccount {
    do throws(LDAPError) {
      try session.bind(account, password: account.password)
      return account
    } catch {
      guard error.kind == .invalidCredentials else { throw error }
      guard let pending = try pendingPassword() else {
        // Another login may have stored the new password since this one read the configuration.
        guard let current = currentAccount(), current.name == account.name, current.password != account.password
        else { throw error }
        try session.bind(current, password: current.password)
        return current
      }
      try session.bind(account, password: pending)
      do { try promote(pending, for: account) } catch {
        // The next login tries both again.
        context.log("the rotated password of binddn could not be stored", [:])
      }
      return DirectoryAccount(name: account.name, password: pending)
    }
  }

  // MARK: Storage

  /// Empty if the password has never been rotated.
  package func lastRotations() throws -> [LastRotation] {
    guard let stored = try context.storage.get(configurationKey),
      let time = try JSONParser.parse(stored.bytes)[Self.lastRotationMember]?.stringValue
    else { return [] }
    return [LastRotation("config", at: Timestamp(rfc3339: time), isOwnLogin: true)]
  }

  private func currentAccount() -> DirectoryAccount? {
    try? StoredRecord<LDAPConfiguration>(context.storage, configurationKey).get()?.account
  }

  private func pendingPassword() throws(LDAPError) -> SecretBytes? {
    do { return try context.storage.get(Self.pendingPasswordKey).map { SecretBytes(copying: $0.bytes) } } catch {
      throw LDAPError(.usage, "the storage cannot be read")
    }
  }

  /// Makes a password the configured one, unless the configuration has changed.
  private func promote(_ password: SecretBytes, for account: DirectoryAccount) throws {
    try context.storage.transaction { transaction in
      guard let stored = try transaction.get(configurationKey),
        var record = try? JSONText(trusted: stored).parsed().objectValue
      else { return }
      let current = try LDAPConfiguration(storedFields: record).account
      guard current?.name == account.name, current?.password == account.password else { return }
      record[LDAPConfiguration.bindPasswordField.name] = .string(
        password.withBytes { String(decoding: $0, as: UTF8.self) })
      record[Self.lastRotationMember] = .string(context.clock.now().rfc3339)
      transaction.put(configurationKey, JSONText(record).bytes)
      try forgetRotation(in: &transaction)
    }
  }
}
