package import Primitives
package import SecretMemory

/// A request to another system, by http or https.
package struct OutboundRequest: Sendable {
  package var method: String
  package var url: String
  package var headers: [(name: String, value: String)]
  package var body: [UInt8]?
  package var tls = OutboundTLS()
  package var limits = OutboundLimits()
  package var proxy = OutboundProxy.environment
  /// How many redirects to follow. Credentials never go to another host.
  package var maxRedirects = 0
  /// A Unix socket to connect to instead of the URL's host.
  package var unixSocket: String?
  /// No later request uses the same connection.
  package var closesConnection = false
  /// False if the request must not take effect twice. Otherwise it is sent again on a new connection if a kept one ends
  /// without a response, because servers close idle connections at any time.
  package var isIdempotent: Bool = true
  /// Called about twice a second while the request waits, on the client's thread, so it must not wait itself. If it
  /// returns true, the request ends as `interrupted`.
  package var isObsolete: (@Sendable () -> Bool)?
  /// Like `isObsolete`, for a caller that knows when more of the response is overdue. The request ends as `timeout`.
  package var isStalled: (@Sendable () -> Bool)?
  /// Only `TenantHTTPClient` sets it, so the sender of a request has no say.
  package internal(set) var access: OutboundAccess = .unrestricted

  package init(
    _ method: String, _ url: String, headers: [(name: String, value: String)] = [], body: [UInt8]? = nil
  ) {
    self.method = method
    self.url = url
    self.headers = headers
    self.body = body
  }

  package var isRead: Bool { Self.isRead(method: method) }

  /// In Coffer's API, all other methods can act twice, even PUT.
  package static func isRead(method: String) -> Bool { ["GET", "HEAD", "LIST", "SCAN"].contains(method) }
}

/// Which servers to trust, and the client's own certificate.
package struct OutboundTLS: Sendable, Equatable {
  /// PEM certificates. The system's certificate store is used where these three are empty.
  package var authorities = ""
  package var authorityFile = ""
  package var authorityFolder = ""
  /// PEM: the client's certificate, followed by its chain.
  package var certificate = ""
  /// PEM.
  package var key: SecretBytes?
  /// Files with the same instead. They are read for each request, so a renewed certificate counts at once.
  package var certificateFile = ""
  package var keyFile = ""
  /// The name to send (SNI) and to verify instead of the URL's host.
  package var serverName = ""
  package var skipsVerification = false
  /// The SHA-256 digest of the server's public key. If it is set, only the key counts: no authority, name or date.
  package var pinnedKey: [UInt8]?

  package init() {}
}

package struct OutboundLimits: Sendable, Equatable {
  package var connect = TimeSpan.seconds(10)
  /// From the first name lookup to the last byte; nil for streams without an end.
  package var total: TimeSpan? = .seconds(30)
  /// Ends a transfer after this time without a byte.
  package var idle: TimeSpan?
  package var responseBytes = 16 << 20

  package init() {}
}

/// The way to the server.
package enum OutboundProxy: Sendable, Equatable {
  /// As `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY` say.
  case environment
  case none
  case url(String)
}
