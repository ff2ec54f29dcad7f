package import Primitives

/// The settings of one listener.
package struct ListenerSettings: Sendable {
  package enum Address: Sendable, Equatable {
    /// The host is a name or a numeric address. If it is empty, the server listens on all interfaces. Port 0 lets the
    /// system choose.
    case tcp(host: String, port: Int)
    /// Replaces an existing socket file. User and group are names or numbers. Nil keeps the defaults of the process.
    case unix(path: String, mode: UInt32? = nil, user: String? = nil, group: String? = nil)
  }

  package var address: Address
  package var tls: TLSSettings?
  /// The maximum size in bytes of a body in memory. Zero or less means no limit.
  package var maxRequestBytes: Int
  /// Nil means `ServerLimits.timeouts`.
  package var timeouts: ClientTimeouts?
  /// From the first byte of a request until the handler returns. Zero means no limit.
  package var handlerTimeout = TimeSpan.zero
  /// For a Unix socket: whether to close a new connection unread. It gets the ID of the process that connected, or nil
  /// if the system does not tell it.
  package var refusesProcess: (@Sendable (Int32?) -> Bool)?

  package init(
    address: Address, tls: TLSSettings? = nil, maxRequestBytes: Int = 32 << 20, timeouts: ClientTimeouts? = nil
  ) {
    self.address = address
    self.tls = tls
    self.maxRequestBytes = maxRequestBytes
    self.timeouts = timeouts
  }
}
