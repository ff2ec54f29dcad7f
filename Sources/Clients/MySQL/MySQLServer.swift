package import Primitives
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
  let access: OutboundAccess
  package var username = ""
  package var password: SecretBytes?
  /// Empty for none.
  package var database = ""
  package var charset = "utf8mb4"
  /// Whether a server may ask for the password itself instead of a response to a challenge.
  package var allowsCleartextPassword = false
  package var encryption = Encryption.none

  package init(_ address: Address, access: OutboundAccess) {
    self.address = address
    self.access = access
  }

  /// What libmariadb is to try, in this order. For a tenant these are checked IP addresses: it would look a name up
  /// again, and it reads options in some names.
  func targets() throws(MySQLError) -> [Address] {
    guard access.isTenant else { return [address] }
    guard case .tcp(let host, let port) = address else {
      throw MySQLError(.usage, OutboundAccess.refusal(of: "Unix sockets"))
    }
    if username.isEmpty { throw MySQLError(.usage, OutboundAccess.refusal(of: "the server's username: set one")) }
    do throws(SocketError) {
      return try NameLookup.targets(host, port: port, access: access).compactMap(\.host)
        .map { .tcp(host: $0, port: port) }
    } catch { throw MySQLError(.connection, "\(host):\(port): \(error.description)") }
  }
}
