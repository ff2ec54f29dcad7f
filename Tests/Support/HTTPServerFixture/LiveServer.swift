internal import Glibc
package import HTTPServer
internal import Primitives
internal import TimeFixture

private struct ClosureHandler: HTTPHandler {
  let respond: @Sendable (HTTPRequest) -> HTTPResponse
  func handle(_ request: HTTPRequest) -> HTTPResponse { respond(request) }
  func failure(_ failure: HTTPFailure, listener: Int) -> HTTPResponse { HTTPResponse(status: failure.status) }
}

/// A server on loopback for one test, stopped at its end. Its connections never time out.
package final class LiveServer: Sendable {
  package let server: HTTPServer
  package let port: Int

  package init(
    tls: TLSSettings? = nil, limits: ServerLimits = ServerLimits(),
    respond: @escaping @Sendable (HTTPRequest) -> HTTPResponse
  ) throws {
    // The program ignores it, too. Otherwise, a closed connection could end the process of all tests.
    signal(SIGPIPE, SIG_IGN)
    server = try HTTPServer(
      listeners: [ListenerSettings(address: .tcp(host: "127.0.0.1", port: 0), tls: tls)], limits: limits,
      handler: ClosureHandler(respond: respond), timeoutClock: Stopwatch().clock)
    try server.start()
    port = server.boundPorts.first.flatMap { $0 } ?? 0
  }

  deinit { server.stop(grace: .zero) }
}

extension HTTPResponse {
  package static func text(
    _ text: String, status: Int = 200, headers: [(name: String, value: String)] = []
  ) -> HTTPResponse { HTTPResponse(status: status, headers: headers, body: .bytes(Array(text.utf8))) }
}
