internal import Primitives

/// Sends requests to other systems. The program has one client, with a connection pool for each server.
///
/// On a fiber, waiting for the response leaves the fiber's carrier to others.
package protocol HTTPClient: Sendable {
  /// Sends the request and returns the whole response, whatever its status.
  func send(_ request: OutboundRequest) throws(HTTPClientError) -> OutboundResponse

  /// Sends the request and passes the body of a 2xx response on while it arrives. `receive` runs on the caller's thread
  /// and ends the transfer by returning false. Bodies of other responses are returned whole.
  func stream(
    _ request: OutboundRequest, receive: (ArraySlice<UInt8>) -> Bool
  ) throws(HTTPClientError) -> OutboundResponse

  /// Like `send`, but a response with the header field `streamField` is returned as soon as its head has arrived. Its
  /// body follows in `rest`, and `OutboundLimits.total` no longer applies. Redirects are not followed.
  func open(
    _ request: OutboundRequest, streamField: String
  ) throws(HTTPClientError) -> (response: OutboundResponse, rest: (any IncomingBody)?)
}

extension HTTPClient {
  /// A client without streams of this kind returns every response whole.
  package func open(
    _ request: OutboundRequest, streamField: String
  ) throws(HTTPClientError) -> (response: OutboundResponse, rest: (any IncomingBody)?) { (try send(request), nil) }
}

/// Why there is no response.
package struct HTTPClientError: Error, Sendable, Equatable, CustomStringConvertible {
  package enum Kind: Sendable, Equatable {
    /// The URL, a header or a setting is not valid; nothing was sent.
    case invalidRequest
    /// The host's name is unknown, or nothing listens there.
    case unreachable
    /// The server's certificate is not trusted, or it refuses ours.
    case tls
    /// If the request had a connection, later ones use none of those that were open to its server.
    case timeout
    /// The response has more bytes than `OutboundLimits.responseBytes`.
    case tooLarge
    /// The connection ended before the response did, or the response is not HTTP.
    case interrupted
  }

  package let kind: Kind
  /// Never contains bodies, headers or credentials of the URL.
  package let description: String
  /// False if the server has certainly done nothing. The kind does not tell: time can run out while connecting, and a
  /// server can get a request, end, and be unreachable for the repetition.
  package var mayHaveArrived: Bool

  /// - Parameter mayHaveArrived: by default, what is usual for the kind.
  package init(_ kind: Kind, _ description: String, mayHaveArrived: Bool? = nil) {
    self.kind = kind
    self.description = description
    self.mayHaveArrived = mayHaveArrived ?? ![.invalidRequest, .unreachable, .tls].contains(kind)
  }
}
