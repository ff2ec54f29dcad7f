package import AutoAuth
package import Primitives
package import SecretMemory

/// The stanza `auto_auth`.
package struct AutoAuthConfiguration: Sendable, Equatable {
  package var method: LoginMethodConfiguration
  package var sinks: [SinkConfiguration] = []
  /// Logs in again when the files with the credentials change.
  package var followsCredentials = false
}

/// The stanza `method`.
package struct LoginMethodConfiguration: Sendable, Equatable {
  package var source: CredentialSource
  /// Nil for the default path of the auth method.
  package var mountPath: String?
  package var namespace: String?
  /// Zero if the token is not wrapped.
  package var wrapTTL = TimeSpan.zero
  package var minBackoff = TimeSpan.seconds(1)
  package var maxBackoff = TimeSpan.minutes(5)
  package var exitsOnError = false
}

/// Where the credentials of an auth method come from.
package enum CredentialSource: Sendable, Equatable {
  /// - wrappingPath: where wrapped secret IDs must come from. Nil if they are not wrapped.
  case appRole(roleIDFile: String, secretIDFile: String?, removesSecretID: Bool, wrappingPath: String?)
  case certificate(ClientCertificateFiles)
  case jwt(role: String, file: CredentialFile)
  case kubernetes(role: String, tokenFile: String)
  case ldap(username: String, passwordFile: CredentialFile)
  /// A file with a token that somebody else created.
  case tokenFile(String)
  /// From the command line or the environment.
  case given(LoginMaterial)

  package var method: String {
    switch self {
    case .appRole: "approle"
    case .certificate: "cert"
    case .jwt: "jwt"
    case .kubernetes: "kubernetes"
    case .ldap: "ldap"
    case .tokenFile: "token_file"
    case .given(.credentials(let credentials)): credentials.method
    case .given(.token): "token"
    }
  }
}

/// What a login needs.
package enum LoginMaterial: Sendable, Equatable {
  case credentials(LoginCredentials)
  /// A token that exists already.
  case token(SecretBytes)
}

package struct CredentialFile: Sendable, Equatable {
  package var path: String
  package var isRemoved = true
  /// Removes the file behind a symbolic link instead of the link.
  package var followsLinks = false
  package var readInterval = TimeSpan.minutes(1)
}

/// Empty paths mean the certificate of the `vault` stanza.
package struct ClientCertificateFiles: Sendable, Equatable {
  package var role: String?
  package var authority = ""
  package var certificate = ""
  package var key = ""
}

/// A stanza `sink`: a file that gets the token.
package struct SinkConfiguration: Sendable, Equatable {
  package var path: String
  package var mode: UInt32 = 0o640
  package var owner: UInt32?
  package var group: UInt32?
  /// Zero if the token is not wrapped.
  package var wrapTTL = TimeSpan.zero
  package var encryption: SinkEncryption?
}

/// Encrypts a sink for the owner of a Curve25519 key.
package struct SinkEncryption: Sendable, Equatable {
  /// The file with the reader's public key.
  package var publicKeyFile: String
  package var derivesKey = false
  package var additionalData = ""
  /// The environment variable that contains the additional data instead.
  package var additionalDataVariable: String?
}
