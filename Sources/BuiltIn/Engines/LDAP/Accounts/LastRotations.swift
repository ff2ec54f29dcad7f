internal import DirectoryAccess
internal import EngineAPI
internal import Primitives

extension LDAPMount: RotatingEngine {
  func lastRotations() throws -> [LastRotation] {
    let managed = try accounts.names().compactMap { id -> LastRotation? in
      guard let account = try account(id), let time = account.lastRotation else { return nil }
      return LastRotation(account.title, at: time)
    }
    return try bindAccount.lastRotations() + managed
  }
}
