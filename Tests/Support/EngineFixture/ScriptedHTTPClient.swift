package import HTTPClientAPI
package import Primitives

/// An HTTP client for tests of whatever calls other systems: it responds from a script and records the requests.
///
///     let http = ScriptedHTTPClient([
///       .init("GET", "https://issuer.example/keys", .json(#"{"keys":[]}"#)),
///       .init("POST", "https://issuer.example/token", failure: HTTPClientError(.timeout, "timed out")),
///     ])
///
/// A request that is not the next one of the script gets the error `unreachable` and is listed in `unexpected`.
package final class ScriptedHTTPClient: HTTPClient {
  package typealias Respond = @Sendable (OutboundRequest) throws(HTTPClientError) -> OutboundResponse

  /// One expected request with its response.
  package struct Exchange: Sendable {
    let method: String
    let url: String
    let respond: Respond

    package init(_ method: String, _ url: String, respond: @escaping Respond) {
      self.method = method
      self.url = url
      self.respond = respond
    }

    package init(_ method: String, _ url: String, _ response: OutboundResponse) {
      self.init(method, url) { (_: OutboundRequest) throws(HTTPClientError) in response }
    }

    package init(_ method: String, _ url: String, failure: HTTPClientError) {
      self.init(method, url) { (_: OutboundRequest) throws(HTTPClientError) in throw failure }
    }
  }

  private struct State {
    var script: [Exchange] = []
    var requests: [OutboundRequest] = []
    var unexpected: StringSet = []
  }

  private let state: Locked<State>
  /// Responds to requests that are not in the script.
  private let fallback: Respond?

  /// Expects these requests in this order.
  package init(_ script: [Exchange]) {
    state = Locked(State(script: script))
    fallback = nil
  }

  /// Responds to each request with the closure's result.
  package init(_ respond: @escaping Respond) {
    state = Locked(State())
    fallback = respond
  }

  /// All requests so far, the first one first.
  package var requests: [OutboundRequest] { state.withLock { $0.requests } }
  /// How many requests of the script have not come yet.
  package var remaining: Int { state.withLock { $0.script.count } }
  /// Requests that the script does not have at their place, such as `GET https://issuer.example/`.
  package var unexpected: StringSet { state.withLock { $0.unexpected } }

  package func send(_ request: OutboundRequest) throws(HTTPClientError) -> OutboundResponse {
    let respond = state.withLock { state -> Respond? in
      state.requests.append(request)
      if let fallback { return fallback }
      if let next = state.script.first, next.method == request.method, next.url == request.url {
        state.script.removeFirst()
        return next.respond
      }
      state.unexpected.insert("\(request.method) \(request.url)")
      return nil
    }
    guard let respond else {
      throw HTTPClientError(.unreachable, "the test does not expect \(request.method) \(request.url)")
    }
    return try respond(request)
  }

  /// Passes the body of a 2xx response on in one piece.
  package func stream(
    _ request: OutboundRequest, receive: (ArraySlice<UInt8>) -> Bool
  ) throws(HTTPClientError) -> OutboundResponse {
    var response = try send(request)
    if (200..<300).contains(response.status) {
      _ = receive(response.body[...])
      response.body = []
    }
    return response
  }
}

extension OutboundResponse {
  package static func json(_ text: String, status: Int = 200) -> OutboundResponse {
    OutboundResponse(
      status: status, headers: [(name: "Content-Type", value: "application/json")], body: Array(text.utf8))
  }
}
