package import AWSSignature
internal import Primitives

/// What a configuration file or a command line says about credentials. Empty texts are not set.
///
/// These settings name files, and through them programs. They must never come from a request.
package struct CredentialSettings: Sendable {
  package var keys: AWSKeys?
  /// Replaces `~/.aws/credentials`.
  package var file = ""
  package var profile = ""
  /// The ARN of a role to assume with the token in `tokenFile`, or else with the credentials that are found.
  package var role = ""
  package var session = ""
  package var tokenFile = ""

  package init(keys: AWSKeys? = nil) { self.keys = keys }
}
