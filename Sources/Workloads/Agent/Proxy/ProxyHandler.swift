package import HTTPServer
internal import JSONText
internal import Primitives

/// Serves the listeners: the proxy's own endpoints, and everything else by asking the server.
package struct ProxyHandler: HTTPHandler {
  /// The path of the program's own endpoints: `/agent/v1/` or `/proxy/v1/`.
  private let ownPrefix: String
  private let listeners: [ProxyConfiguration.Listener]
  private let environment: ProxyEnvironment
  private let forwarder: Forwarder
  private let cache: LeaseCache?

  /// - Parameter cache: nil if the configuration has no cache.
  package init(
    _ program: AgentProgram, _ configuration: ProxyConfiguration, cache: LeaseCache?, environment: ProxyEnvironment
  ) {
    ownPrefix = "/\(program.name)/v1/"
    listeners = configuration.listeners
    self.environment = environment
    self.cache = cache
    forwarder = Forwarder(configuration, cache: cache, environment: environment)
  }

  package func handle(_ request: HTTPRequest) -> HTTPResponse {
    let start = WallClock.monotonicNanoseconds()
    defer { environment.metrics.summary("vault.proxy.request").observe(since: start) }
    guard listeners.indices.contains(request.listener) else { return .errors(404) }
    let listener = listeners[request.listener]
    if request.path.hasPrefix(ownPrefix) {
      return own(String(request.path.dropFirst(ownPrefix.utf8.count)), request, listener)
    }
    if listener.isMetricsOnly { return .errors(404) }
    // Web pages cannot send this header to other origins, and mistaken proxies do not add it.
    if listener.listener.requireRequestHeader, request.headers["x-vault-request"] != "true" {
      return .errors(412, "missing \"X-Vault-Request\" header")
    }
    return forwarder.forward(request)
  }

  package func failure(_ failure: HTTPFailure, listener: Int) -> HTTPResponse {
    if case .badRequest(let reason) = failure { return .errors(400, reason) }
    return .errors(failure.status)
  }

  // MARK: Own endpoints

  private func own(
    _ name: String, _ request: HTTPRequest, _ listener: ProxyConfiguration.Listener
  ) -> HTTPResponse {
    switch name {
    case "metrics" where !listener.listener.disallowMetrics:
      guard request.method == "GET" else { return .errors(405) }
      if request.query.split(separator: "&").contains("format=prometheus") {
        return HTTPResponse(
          status: 200, headers: [("Content-Type", "text/plain; version=0.0.4")],
          body: .bytes(Array(environment.metrics.prometheus().utf8)))
      }
      return .json(200, .object(environment.metrics.json()))
    case "quit" where listener.canQuit && !listener.isMetricsOnly:
      guard request.method == "POST" || request.method == "PUT" else { return .errors(405) }
      environment.quit()
      return HTTPResponse(status: 200)
    case "cache-clear" where !listener.isMetricsOnly:
      guard request.method == "POST" || request.method == "PUT" else { return .errors(405) }
      do throws(CacheClearingError) {
        let clearing = try CacheClearing(body: request.body)
        cache?.clear(clearing)
        return HTTPResponse(status: 200)
      } catch { return .errors(400, error.description) }
    default: return .errors(404)
    }
  }
}

extension HTTPResponse {
  static func json(_ status: Int, _ value: JSONValue) -> HTTPResponse {
    HTTPResponse(
      status: status, headers: [("Content-Type", "application/json")], body: .bytes(JSONText(value).bytes + [10]))
  }

  static func errors(_ status: Int, _ reasons: String...) -> HTTPResponse {
    json(status, ["errors": .strings(reasons)])
  }
}
