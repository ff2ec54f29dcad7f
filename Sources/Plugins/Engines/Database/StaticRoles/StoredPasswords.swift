internal import EngineAPI
internal import ManagedAccounts
internal import Primitives
internal import Rotations

/// Tries the connections after a restore, and the passwords of static roles then and daily.
extension DatabaseMount: StoredCredentials {
  func verifyRestoredPasswords(now: Timestamp) throws -> Timestamp? {
    if try restored.isPending(self), !hasScheduledChecks.withLock({ exchange(&$0, with: true) }) {
      for name in try systems() { context.probes.request(name, isUrgent: true) }
    }
    return try restored.run(self, rotations, now: now)
  }

  func verifyPasswordsDaily(now: Timestamp) throws -> Timestamp? { try daily.run(self, rotations, now: now) }

  func hasCredentials() throws -> Bool { try !storage.list(Folder.connections).isEmpty }

  func credentialNames() throws -> [String] { try staticRoles.names() }

  func report(ofCredential name: String) throws -> RotationReport? {
    try staticRoles[name].exists() ? report(ofRole: name) : nil
  }

  func system(ofCredential name: String) throws -> String { try staticRoles[name].get()?.connection ?? "" }

  func tryCredential(_ name: String) throws -> Verification {
    guard let role = try staticRoles[name].get(), let password = role.password,
      let connection = try connections[role.connection].get()
    else { return .impossible }
    let database = try database(role.connection)
    let verification =
      role.isSelfManaged
      ? verifyLogin(connection, username: role.username, password: password)
      : database.verify(password, of: role.username)
    if verification == .works || verification.isWrong { return verification }
    do throws(DatabaseError) { try database.verify() } catch { throw DatabaseError(error.message, isUnavailable: true) }
    return verification
  }

  func replaceCredential(_ name: String) throws {
    // Its user would need the lost password to set a new one.
    guard try staticRoles[name].get()?.isSelfManaged == false else { return }
    do { try rotate(name) } catch let failure as RotationFailure { throw failure.error }
  }
}
