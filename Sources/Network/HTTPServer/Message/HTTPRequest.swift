package import Primitives

/// A complete request. It is a class, because it has many members and is passed on several times.
package final class HTTPRequest: Sendable {
  /// Unchanged. Any token is possible, such as `LIST`.
  package let method: String
  /// The target's path before percent-decoding. `*` for a request about the server itself, `host:port` for CONNECT.
  package let path: String
  /// The part of the target after the first `?`, not decoded. Empty if there is none.
  package let query: String
  package let headers: HTTPHeaders
  /// Without transfer coding.
  package let body: [UInt8]
  /// A large body that `HTTPHandler.spoolFolder` has chosen. `body` is empty then.
  package let spooledBody: SpoolFile?
  /// Keeps the memory of a large body reserved while the request exists.
  let bodyReservation: (any HTTPBodyReservation)?
  /// The index of the listener in the list that the server was created with.
  package let listener: Int
  /// The peer's numeric address. Empty for a Unix socket.
  package let remoteAddress: String
  /// Zero for a Unix socket.
  package let remotePort: Int
  package let isTLS: Bool
  /// `HTTP/1.0`, `HTTP/1.1` or `HTTP/2.0`.
  package let protocolName: String
  /// The TLS client's certificate and the rest of its chain, in DER. They are verified only if the listener requires
  /// certificates.
  package let clientCertificates: [[UInt8]]
  /// When the first byte arrived, or the last one of a `spooledBody`, in monotonic nanoseconds.
  package let arrived: UInt64
  /// Nil if the request has not come over a connection.
  package let client: ClientPresence?

  package init(
    method: String, path: String, query: String = "", headers: HTTPHeaders = HTTPHeaders(), body: [UInt8] = [],
    spooledBody: SpoolFile? = nil, bodyReservation: (any HTTPBodyReservation)? = nil,
    listener: Int = 0, remoteAddress: String = "", remotePort: Int = 0, isTLS: Bool = false,
    protocolName: String = "HTTP/1.1", clientCertificates: [[UInt8]] = [],
    arrived: UInt64 = WallClock.monotonicNanoseconds(), client: ClientPresence? = nil
  ) {
    self.method = method
    self.path = path
    self.query = query
    self.headers = headers
    self.body = body
    self.spooledBody = spooledBody
    self.bodyReservation = bodyReservation
    self.listener = listener
    self.remoteAddress = remoteAddress
    self.remotePort = remotePort
    self.isTLS = isTLS
    self.protocolName = protocolName
    self.clientCertificates = clientCertificates
    self.arrived = arrived
    self.client = client
  }

  /// A copy in which the given members are replaced.
  package func with(
    method: String? = nil, path: String? = nil, query: String? = nil, headers: HTTPHeaders? = nil,
    spooledBody: SpoolFile? = nil, listener: Int? = nil, remoteAddress: String? = nil, remotePort: Int? = nil,
    isTLS: Bool? = nil, protocolName: String? = nil, clientCertificates: [[UInt8]]? = nil
  ) -> HTTPRequest {
    HTTPRequest(
      method: method ?? self.method, path: path ?? self.path, query: query ?? self.query,
      headers: headers ?? self.headers, body: body, spooledBody: spooledBody ?? self.spooledBody,
      bodyReservation: bodyReservation, listener: listener ?? self.listener,
      remoteAddress: remoteAddress ?? self.remoteAddress, remotePort: remotePort ?? self.remotePort,
      isTLS: isTLS ?? self.isTLS, protocolName: protocolName ?? self.protocolName,
      clientCertificates: clientCertificates ?? self.clientCertificates, arrived: arrived, client: client)
  }
}
