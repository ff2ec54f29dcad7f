internal import EngineAPI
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
    guard let role = try staticRoles[name].get(), let password = role.password,
      try connections[role.connection].exists()
    else { return .impossible }
    let verification = try database(role.connection).verify(password, of: role.username)
    guard case .untried = verification else { return verification }
    do { try databaseForCheck(role.connection).verify() } catch let error as DatabaseError {
      throw DatabaseError(error.message, isUnavailable: true)
    }
    return verification
  }

  func replaceCredential(_ name: String) throws {
    // Its user would need the lost password to set a new one.
    guard try staticRoles[name].get()?.isSelfManaged == false else { return }
    do { try rotate(name) } catch let failure as RotationFailure { throw failure.error }
  }
}
