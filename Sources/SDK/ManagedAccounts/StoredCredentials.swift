package import EngineAPI
package import Primitives
package import Rotations

/// An engine's stored credentials, such as the passwords of its static roles. They can die without the engine's
/// knowledge: through a restore, or a change in the other system.
package protocol StoredCredentials {
  var rotations: PasswordRotations { get }
  var restored: RestoreVerification { get }
  var daily: DailyVerification { get }
  /// False for keys that only sign requests. A check tries those again after a refusal.
  var canLockAccounts: Bool { get }

  func credentialNames() throws -> [String]
  /// False for a mount that is not set up.
  func hasCredentials() throws -> Bool
  /// Nil if the credential no longer exists.
  func report(ofCredential name: String) throws -> RotationReport?
  /// Logs in with the credential.
  /// - Returns: a refusal only if the engine's own login works.
  /// - Throws: an `AccountFailure` if the other system does not work, or an `UnconfirmedRefusal`.
  func tryCredential(_ name: String) throws -> Verification
  /// Called before the first credential is tried after a restore.
  func noteRestore() throws
  /// Called when a client does not get a restored credential, because it could not be tried in this system yet.
  func noteWithheldCredential(in system: String)
  /// Rotates the credential, or schedules that. The rotation clears the report's problem `outdated`.
  func replaceCredential(_ name: String) throws
  /// The credentials with the same value are on one system. After it has failed, the others are not tried at once.
  func system(ofCredential name: String) throws -> String
}

extension StoredCredentials {
  package var canLockAccounts: Bool { true }

  package func noteRestore() throws {}

  package func noteWithheldCredential(in system: String) {}

  package func hasCredentials() throws -> Bool {
    try credentialNames().contains { try report(ofCredential: $0) != nil }
  }
  package func system(ofCredential name: String) throws -> String { ProbeRequests.onlySystem }
}

extension ProbedEngine where Self: StoredCredentials {
  package func checkCredentials(now: Timestamp) throws -> Timestamp? {
    try [restored.run(self, now: now), daily.run(self, now: now)].compactMap(\.self).min()
  }

  package func checkCredential(named name: String) throws {
    for id in try credentialNames() where try report(ofCredential: id)?.name == name {
      try daily.verifyNow(id, of: self)
    }
  }
}
