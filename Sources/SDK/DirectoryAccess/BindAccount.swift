package import EngineAPI
internal import JSONText
package import LDAPClient
internal import Primitives
package import SecretMemory
internal import StorageAPI

/// The account with which a mount logs in to the directory (`binddn`). Its password can be rotated.
///
/// The new password is stored before the directory receives it. If the server stops in between, either the old or the
/// new one is correct, and the next login tries both.
package final class BindAccount: Sendable {
  /// The storage key of a new password that the directory may not know.
  package static let pendingPasswordKey = "pending-bindpass"
  /// The member of the configuration with the time of the last rotation.
  package static let lastRotationMember = "last_bind_password_rotation"

  private let context: MountContext
  /// The storage key of the configuration. The record has the members of `LDAPConfiguration`.
  private let configurationKey: String
  /// Allows one rotation at a time.
  private let rotation = TurnLock(())

  package init(context: MountContext, configurationKey: String) {
    self.context = context
    self.configurationKey = configurationKey
  }

  /// What a rotation needs. `prepare` returns it while no other rotation runs.
  package struct NewPassword: Sendable {
    package var account: DirectoryAccount
    package var password: SecretBytes
    package var changes: [AttributeChange]

    package init(account: DirectoryAccount, password: SecretBytes, changes: [AttributeChange]) {
      self.account = account
      self.password = password
      self.changes = changes
    }
  }

  /// - Throws: `LDAPError` if the directory cannot be reached or refuses the new password.
  package func rotate(
    connect: () throws -> any DirectorySession, prepare: () throws -> NewPassword
  ) throws {
    try rotation.withTurn { (_) throws in
      let new = try prepare()
      let session = try connect()
      let account = try bind(session, as: new.account)
      try store(pending: new.password)
      do throws(LDAPError) { try session.modify(account.name, new.changes) } catch {
        // Otherwise the directory may have changed it.
        if error.kind != .timeout && error.kind != .unreachable { try store(pending: nil) }
        throw error
      }
      try promote(new.password, for: account)
    }
  }

  /// Authenticates the session. Returns the account with the password that the directory knows.
  @discardableResult
  package func bind(
    _ session: any DirectorySession, as account: DirectoryAccount
  ) throws(LDAPError) -> DirectoryAccount {
    do throws(LDAPError) {
      try session.bind(account.name, password: account.password)
      return account
    } catch {
      guard error.kind == .invalidCredentials else { throw error }
      guard let pending = try pendingPassword() else {
        // Another login may have stored the new password since this one read the configuration.
        guard let current = currentAccount(), current.name == account.name, current.password != account.password
        else { throw error }
        try session.bind(current.name, password: current.password)
        return current
      }
      try session.bind(account.name, password: pending)
      do { try promote(pending, for: account) } catch {
        // The next login tries both again.
        context.log("the rotated password of binddn could not be stored", [:])
      }
      return DirectoryAccount(name: account.name, password: pending)
    }
  }

  // MARK: Storage

  private func currentAccount() -> DirectoryAccount? {
    try? StoredRecord<LDAPConfiguration>(context.storage, configurationKey).get()?.account
  }

  private func pendingPassword() throws(LDAPError) -> SecretBytes? {
    do { return try context.storage.get(Self.pendingPasswordKey).map { SecretBytes(copying: $0.bytes) } } catch {
      throw LDAPError(.usage, "the storage cannot be read")
    }
  }

  private func store(pending password: SecretBytes?) throws(LDAPError) {
    do {
      if let password {
        try context.storage.put(Self.pendingPasswordKey, password.withBytes { Array($0) })
      } else {
        try context.storage.delete(Self.pendingPasswordKey)
      }
    } catch { throw LDAPError(.usage, "the new password cannot be stored") }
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
      transaction.delete(Self.pendingPasswordKey)
    }
  }
}
