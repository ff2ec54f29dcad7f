internal import EngineAPI
internal import Primitives
package import Rotations

/// An engine's stored credentials, such as the passwords of its static roles. They can die without the engine's
/// knowledge: through a restore, or a change in the other system.
package protocol StoredCredentials {
  func credentialNames() throws -> [String]
  /// False for a mount that is not set up.
  func hasCredentials() throws -> Bool
  /// Nil if the credential no longer exists.
  func report(ofCredential name: String) throws -> RotationReport?
  /// Logs in with the credential.
  /// - Throws: an `AccountFailure` if the other system or the engine's own login does not work, so that a refusal
  ///   would prove nothing.
  func tryCredential(_ name: String) throws -> Verification
  /// Rotates the credential, or schedules that. The rotation clears the report's problem `outdated`.
  func replaceCredential(_ name: String) throws
  /// The credentials with the same value are on one system. After it has failed, the others are not tried at once.
  func system(ofCredential name: String) throws -> String
}

extension StoredCredentials {
  package func hasCredentials() throws -> Bool {
    try credentialNames().contains { try report(ofCredential: $0) != nil }
  }
  package func system(ofCredential name: String) throws -> String { ProbeRequests.onlySystem }
}
