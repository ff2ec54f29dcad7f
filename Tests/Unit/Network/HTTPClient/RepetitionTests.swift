import HTTPClient
import HTTPClientAPI
import Primitives
import Testing

/// A kept connection ends after the server has got the request.
@Suite struct RepetitionTests {
  private let client = CurlHTTPClient(variables: [:])
  private let received = Locked(0)

  /// Responds only to the first request of each connection.
  private func server(beforeClosing: @escaping @Sendable () -> Void = {}) throws -> SocketServer {
    try SocketServer { [received] peer in
      guard peer.head() != nil else { return }
      received.withLock { $0 += 1 }
      peer.send("HTTP/1.1 204 No Content\r\n\r\n")
      guard peer.head() != nil else { return }
      received.withLock { $0 += 1 }
      beforeClosing()
    }
  }

  private func secondRequest(to server: SocketServer, isIdempotent: Bool) throws -> HTTPClientError? {
    defer { server.stop() }
    var request = OutboundRequest("POST", "http://127.0.0.1:\(server.port)/")
    request.isIdempotent = isIdempotent
    #expect(try client.send(request).status == 204)
    return failure { () throws(HTTPClientError) in try client.send(request) }
  }

  @Test func anIdempotentRequestIsRepeated() throws {
    #expect(try secondRequest(to: server(), isIdempotent: true) == nil)
    #expect(received.withLock { $0 } == 3)
  }

  @Test func anotherRequestIsSentOnce() throws {
    let error = try secondRequest(to: server(), isIdempotent: false)
    #expect(error == HTTPClientError(.interrupted, "EOF", mayHaveArrived: true))
    #expect(received.withLock { $0 } == 2)
  }

  @Test(arguments: [true, false]) func aServerThatHasEndedMayHaveGotTheRequest(isIdempotent: Bool) throws {
    let listening = Locked<SocketServer?>(nil)
    let ending = try server { listening.withLock { $0.take() }?.stop() }
    listening.withLock { $0 = ending }
    let error = try secondRequest(to: ending, isIdempotent: isIdempotent)
    #expect(error?.kind == .unreachable)
    #expect(error?.mayHaveArrived == true)
  }
}
