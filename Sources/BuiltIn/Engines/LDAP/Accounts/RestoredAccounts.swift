internal import DirectoryAccess
internal import EngineAPI
internal import LDAPClient
internal import ManagedAccounts
internal import Primitives
internal import Rotations

/// Tries the engine's own login and the passwords of the managed accounts after a restore, and daily.
extension LDAPMount: StoredCredentials {
  /// Stands for the engine's own login among the IDs of accounts.
  private static let ownLogin: String = "config"

  func credentialNames() throws -> [String] { try accounts.names() + [Self.ownLogin] }

  func report(ofCredential id: String) throws -> RotationReport? {
    guard id == Self.ownLogin else { return try account(id).map(report(of:)) }
    return try configuration()?.directory.account == nil ? nil : RotationReport(context, name: id, path: id)
  }

  func tryCredential(_ id: String) throws -> Verification {
    try withSessionForCheck { session, configuration in
      guard var account = try account(id), let password = account.password else { return .impossible }
      return session.verify(DirectoryAccount(name: try identify(&account, session, configuration), password: password))
    }
  }

  func replaceCredential(_ id: String) throws {
    // A borrower may have the newer password. The end of the loan rotates it.
    if try account(id)?.checkOut == nil { try rotate(id, isBackground: true) }
  }
}
