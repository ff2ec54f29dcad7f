internal import EngineAPI
internal import LoginBrakes
internal import ManagedAccounts
internal import Primitives
internal import Rotations

/// Tries the connections after a restore, and the passwords of static roles then and daily.
extension DatabaseMount: StoredCredentials {
  func noteRestore() throws { for name in try systems() { context.probes.request(name, isUrgent: true) } }

  func hasCredentials() throws -> Bool { try !storage.list(Folder.connections).isEmpty }

  func credentialNames() throws -> [String] { try staticRoles.names() }

  func report(ofCredential name: String) throws -> RotationReport? {
    try staticRoles[name].exists() ? report(ofRole: name) : nil
  }

  func system(ofCredential name: String) throws -> String { try staticRoles[name].get()?.connection ?? "" }

  func tryCredential(_ name: String) throws -> Verification {
    guard let role = try staticRoles[name].get(), let password = role.password, let brake = try brake(role) else {
      return .impossible
    }
    if try isExternal(role.connection) { return ExternalPlugin.passwordIsNotChecked }
    // A database that is being restored or upgraded refuses all passwords. So a refusal counts only if the connection's
    // own login works, and until then the password is not sent again.
    func confirmRefusal() throws {
      do { try verifyOwnLogin(to: role.connection) } catch let error as DatabaseError {
        throw UnconfirmedRefusal(ownLoginError: error.message)
      }
    }
    if brake.objectionToCheck != nil { try confirmRefusal() }
    let verification = try database(role.connection).verify(password, of: role.username)
    if verification.isRefusal {
      brake.noteRefusal(verification.reason)
      try confirmRefusal()
    } else if case .untried = verification {
      do { try verifyOwnLogin(to: role.connection) } catch let error as DatabaseError {
        throw DatabaseError(error.message, isUnavailable: true)
      }
    }
    brake.clear()
    return verification
  }

  func checkCredential(named name: String) throws {
    try staticRoles[name].get().flatMap(brake)?.permitOneAttempt()
    try daily.verifyNow(name, of: self)
  }

  /// Nil if the role has no password or no connection.
  private func brake(_ role: StaticRoleRecord) throws -> LoginBrake? {
    guard let password = role.password, try connections[role.connection].exists() else { return nil }
    let account = try database(role.connection).account(role.username, statements: role.rotationStatements)
    return refused.brake(for: account.identity, passwords: [password])
  }

  /// The client's request may send the connection's password again, as each request for credentials does.
  func noteWithheldCredential(in connection: String) { try? permitOneLogin(to: connection) }

  func replaceCredential(_ name: String) throws {
    // Its user would need the lost password to set a new one.
    guard try staticRoles[name].get()?.isSelfManaged == false else { return }
    do { try rotate(name) } catch let failure as RotationFailure { throw failure.error }
  }
}
