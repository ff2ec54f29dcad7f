internal import Primitives
package import SecretMemory
package import SocketStream

/// The address of a server and the login.
package struct MySQLServer: Sendable {
  package enum Address: Sendable, Equatable {
    case tcp(host: String, port: UInt16)
    /// The path of a Unix socket.
    case unix(String)
  }

  package enum Encryption: Sendable {
    case none
    /// The server must have a certificate that the settings trust, unless they skip the verification.
    case tls(TLSClientSettings)
  }

  package var address: Address
  package var username = ""
  package var password: SecretBytes?
  /// Empty for none.
  package var database = ""
  package var charset = "utf8mb4"
  /// Whether a server may ask for the password itself instead of a proof.
  package var allowsCleartextPassword = false
  package var encryption = Encryption.none

  package init(_ address: Address) { self.address = address }
}
