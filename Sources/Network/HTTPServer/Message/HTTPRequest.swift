internal import Primitives

/// A complete request.
package struct HTTPRequest: Sendable {
  /// Unchanged. Any token is possible, such as `LIST`.
  package var method: String
  /// The target's path before percent-decoding. `*` for a request about the server itself, `host:port` for CONNECT.
  package var path: String
  /// The part of the target after the first `?`, not decoded. Empty if there is none.
  package var query: String
  package var headers: HTTPHeaders
  /// Without transfer coding.
  package var body: [UInt8]
  /// A large body that `ListenerSettings.spool` has chosen. `body` is empty then.
  package var spooledBody: SpoolFile?
  /// Keeps the memory of a large body reserved while the request exists.
  var bodyReservation: (any HTTPBodyReservation)?
  /// The index of the listener in the list that the server was created with.
  package var listener: Int
  /// The peer's numeric address. Empty for a Unix socket.
  package var remoteAddress: String
  /// Zero for a Unix socket.
  package var remotePort: Int
  package var isTLS: Bool
  /// `HTTP/1.0`, `HTTP/1.1` or `HTTP/2.0`.
  package var protocolName: String
  /// The TLS client's certificate and the rest of its chain, in DER. They are verified only if the listener requires
  /// certificates.
  package var clientCertificates: [[UInt8]]
  /// When the first byte arrived, in monotonic nanoseconds.
  package var arrived: UInt64

  package init(
    method: String, path: String, query: String = "", headers: HTTPHeaders = HTTPHeaders(), body: [UInt8] = [],
    listener: Int = 0, remoteAddress: String = "", remotePort: Int = 0, isTLS: Bool = false,
    protocolName: String = "HTTP/1.1", clientCertificates: [[UInt8]] = [],
    arrived: UInt64 = WallClock.monotonicNanoseconds()
  ) {
    self.method = method
    self.path = path
    self.query = query
    self.headers = headers
    self.body = body
    self.listener = listener
    self.remoteAddress = remoteAddress
    self.remotePort = remotePort
    self.isTLS = isTLS
    self.protocolName = protocolName
    self.clientCertificates = clientCertificates
    self.arrived = arrived
  }
}
