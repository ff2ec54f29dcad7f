package import EngineAPI
package import JSONText
package import Primitives

/// The headers of a request. Names are in lower case.
package protocol HeaderSource: Sendable {
  func values(_ name: String) -> [String]
}

struct NoHeaders: HeaderSource {
  func values(_ name: String) -> [String] { [] }
}

/// A parsed request whose token and rights have not been checked yet.
package final class InboundRequest: Sendable {
  /// A UUID that the server generated.
  package let id: String
  /// The operation that corresponds to the HTTP method. POST and PUT are `update`; the pipeline finds out whether the
  /// request creates something.
  package let operation: Operation
  /// The path below `/v1/`, percent-decoded, without a leading slash. The pipeline makes it relative to its namespace.
  package let path: String
  let namespaceHeader: NamespaceHeader
  /// The fields of the query, for operations without a body.
  package let query: JSONObject
  package let body: [UInt8]
  /// A large snapshot. `body` is empty then.
  package let spooledBody: ByteSource?
  /// The media type of the body in lower case, without parameters; empty if the header is missing.
  package let contentType: String
  package let headers: any HeaderSource
  /// The token as received; empty for none.
  package let token: String
  /// The lifetime of the wrapping token; nil to send the response without wrapping.
  package let wrapTTL: TimeSpan?
  /// True for `X-Vault-Wrap-Format: jwt`.
  package let wrapsAsJWT: Bool
  /// The client's address, also behind a trusted proxy.
  package let remoteAddress: String
  package let remotePort: Int
  /// The TLS client's certificate and after it the rest of its chain, in DER and not verified; nil without TLS.
  package let clientCertificates: [[UInt8]]?
  package let received: Timestamp
  package let limits: JSONLimits
  /// In monotonic nanoseconds. A request that has not been started by then fails.
  package let deadline: UInt64
  /// The listener accepts control characters in paths.
  package let acceptsUnprintablePaths: Bool
  /// Routes with one of these traits, such as metrics, need no token at the request's listener.
  package let unauthenticatedTraits: RouteTraits
  /// The server itself sends the request, as a check for `sys/doctor`. Nothing that a client sends can set this.
  let isProbe: Bool
  /// Nil if the request has not come over a connection.
  let client: ClientPresence?

  package init(
    id: String, operation: Operation, path: String, query: JSONObject, body: [UInt8],
    spooledBody: ByteSource? = nil, contentType: String,
    headers: any HeaderSource, token: String, wrapTTL: TimeSpan?, wrapsAsJWT: Bool, remoteAddress: String,
    remotePort: Int, clientCertificates: [[UInt8]]? = nil, received: Timestamp, limits: JSONLimits,
    deadline: UInt64 = .max,
    acceptsUnprintablePaths: Bool = false, unauthenticatedTraits: RouteTraits = [],
    namespaceHeader: NamespaceHeader = .root, isProbe: Bool = false, client: ClientPresence? = nil
  ) {
    self.id = id
    self.operation = operation
    self.path = path
    self.namespaceHeader = namespaceHeader
    self.isProbe = isProbe
    self.client = client
    self.query = query
    self.body = body
    self.spooledBody = spooledBody
    self.contentType = contentType
    self.headers = headers
    self.token = token
    self.wrapTTL = wrapTTL
    self.wrapsAsJWT = wrapsAsJWT
    self.remoteAddress = remoteAddress
    self.remotePort = remotePort
    self.clientCertificates = clientCertificates
    self.received = received
    self.limits = limits
    self.deadline = deadline
    self.acceptsUnprintablePaths = acceptsUnprintablePaths
    self.unauthenticatedTraits = unauthenticatedTraits
  }

  func withToken(_ token: String) -> InboundRequest { with(path: path, token: token) }
  func withPath(_ path: String) -> InboundRequest { with(path: path, token: token) }

  private func with(path: String, token: String) -> InboundRequest {
    InboundRequest(
      id: id, operation: operation, path: path, query: query, body: body, spooledBody: spooledBody,
      contentType: contentType, headers: headers,
      token: token, wrapTTL: wrapTTL, wrapsAsJWT: wrapsAsJWT, remoteAddress: remoteAddress, remotePort: remotePort,
      clientCertificates: clientCertificates, received: received, limits: limits, deadline: deadline,
      acceptsUnprintablePaths: acceptsUnprintablePaths,
      unauthenticatedTraits: unauthenticatedTraits, namespaceHeader: namespaceHeader, isProbe: isProbe,
      client: client)
  }

  /// Whether the client has hung up, or the server has responded to it that the request takes too long.
  var isAbandoned: Bool { client?.hasLeft == true || WallClock.monotonicNanoseconds() >= deadline }
}
