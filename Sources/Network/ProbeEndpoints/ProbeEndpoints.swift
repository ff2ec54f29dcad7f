internal import HTTPServer
internal import Primitives
package import ServerMetrics

/// The endpoints that Kubernetes and Prometheus ask.
package final class ProbeEndpoints: Sendable {
  private struct Handler: HTTPHandler {
    let metrics: MetricsRegistry?
    let isReady: @Sendable () -> Bool

    func handle(_ request: HTTPRequest) -> HTTPResponse {
      switch request.path {
      case "/healthz": Self.text(200, "ok\n")
      case "/readyz": isReady() ? Self.text(200, "ok\n") : Self.text(503, "not ready yet\n")
      case "/metrics": metrics.map { Self.text(200, $0.prometheus()) } ?? Self.notFound
      default: Self.notFound
      }
    }

    func failure(_ failure: HTTPFailure, listener: Int) -> HTTPResponse { Self.text(failure.status, "") }

    private static var notFound: HTTPResponse { text(404, "not found\n") }

    private static func text(_ status: Int, _ text: String) -> HTTPResponse {
      HTTPResponse(status: status, headers: [("Content-Type", "text/plain")], body: .bytes(Array(text.utf8)))
    }
  }

  private let server: HTTPServer?

  /// - Parameters:
  ///   - address: `host:port`; without it, there are no endpoints.
  ///   - metrics: nil to respond only to the probes.
  package init(address: String, metrics: MetricsRegistry?, isReady: @escaping @Sendable () -> Bool) throws {
    guard !address.isEmpty, let colon = address.lastIndex(of: ":"),
      let port = Int(address[address.utf8.index(after: colon)...])
    else {
      server = nil
      return
    }
    let server = try HTTPServer(
      listeners: [ListenerSettings(address: .tcp(host: String(address[..<colon]), port: port))],
      handler: Handler(metrics: metrics, isReady: isReady))
    try server.start()
    self.server = server
  }

  package var isListening: Bool { server != nil }

  package func stop() { server?.stop(grace: .seconds(1)) }
}
