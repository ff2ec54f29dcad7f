package import Primitives
package import SecretMemory

/// How to reach a directory.
package struct LDAPSettings: Sendable, Equatable {
  package enum Dereferencing: Int32, Sendable {
    // RFC 4511, section 4.5.1.3.
    case never, searching, finding, always
  }

  /// Tried in this order.
  package var servers: [LDAPServer]
  /// Encrypts connections to servers without `isSecure` before anything else is sent.
  package var startsTLS = false
  package var tls = LDAPTLS()
  /// For each server: looking its name up, connecting, and encrypting the connection.
  package var connectTimeout = TimeSpan.seconds(30)
  /// For each operation.
  package var operationTimeout = TimeSpan.seconds(90)
  package var dereferencing = Dereferencing.never
  /// The number of entries that a search requests at a time; 0 for all at once.
  package var pageSize: Int32 = 0

  package init(servers: [LDAPServer]) { self.servers = servers }
}

package struct LDAPTLS: Sendable, Equatable {
  package enum Version: String, Sendable, Comparable, CaseIterable {
    case tls10, tls11, tls12, tls13

    package static func < (a: Version, b: Version) -> Bool { a.rawValue < b.rawValue }
  }

  /// PEM certificates that are trusted. Empty for the system's.
  package var authorities = ""
  /// PEM: the client's certificate, followed by its chain. Empty for none.
  package var certificate = ""
  /// PEM.
  package var key: SecretBytes?
  package var minVersion = Version.tls12
  package var maxVersion = Version.tls12
  package var skipsVerification = false

  package init() {}
}
