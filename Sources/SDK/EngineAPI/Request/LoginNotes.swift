internal import Primitives

/// What an auth method has found out during a login. Operators see it, and the client does not.
package struct LoginNotes: Sendable {
  /// Who the credential says that the client is.
  package struct Subject: Sendable, Equatable {
    package enum Kind: String, Sendable {
      case serviceAccount = "ServiceAccount"
      case subject, certificate
      case principal = "IAM principal"
    }

    package var kind: Kind
    package var name: String
    /// False as long as anybody could have written the name.
    package var isVerified: Bool

    package init(_ kind: Kind, _ name: String, isVerified: Bool = false) {
      self.kind = kind
      self.name = name
      self.isVerified = isVerified
    }
  }

  /// The name of a role or user that the method has found in its storage. Without it, the kernel looks up the role that
  /// the request names.
  package var role: String?
  package var subject: Subject?
  /// For a login that fails with a page for browsers, and not with an error.
  package var failure: EngineError?

  package init() {}
}
