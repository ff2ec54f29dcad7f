package import HTTPServer
internal import JSONText
internal import Primitives
internal import ServerConfiguration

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
    var response = respond(to: request, listener)
    // Those for one status replace those for its class, which replace the default ones.
    let statuses: [CustomResponseHeaders.Statuses] = [.all, .hundreds(response.status / 100), .one(response.status)]
    for status in statuses {
      for header in listener.listener.customResponseHeaders.filter({ $0.statuses == status }).flatMap(\.headers) {
        response.headers.removeAll { $0.name.lowercased() == header.name.lowercased() }
        response.headers.append((header.name, header.values.joined(separator: "; ")))
      }
    }
    return response
  }

  private func respond(to request: HTTPRequest, _ listener: ProxyConfiguration.Listener) -> HTTPResponse {
    let settings = listener.listener
    if request.path == ownPrefix + "metrics" { return own("metrics", request, listener) }
    if listener.isMetricsOnly || request.path == ownPrefix + "quit" && !listener.canQuit { return .errors(404) }
    // Web pages cannot send this header to other origins, and proxies that are tricked into a request do not add it.
    if settings.requireRequestHeader, request.headers["x-vault-request"] != "true" {
      return .errors(412, "missing \"X-Vault-Request\" header")
    }
    if request.path.hasPrefix(ownPrefix) {
      return own(String(request.path.dropFirst(ownPrefix.utf8.count)), request, listener)
    }
    guard let target = ProxyTarget(request) else { return .errors(400, "the request's target must be a path") }
    if settings.disallowMetrics, target.isMetrics { return .errors(404) }
    return Self.refusal(request, settings)
      ?? forwarder.forward(request, to: target, within: settings.maxRequestDuration)
  }

  /// For requests beyond the listener's limits.
  private static func refusal(_ request: HTTPRequest, _ settings: ListenerConfiguration) -> HTTPResponse? {
    for (name, value) in request.headers.all where name == "x-vault-token" || name == "authorization" {
      if value.utf8.count > settings.maxTokenHeaderSize { return .errors(400, "the token is too long") }
    }
    // The server applies the default limits itself. Other bodies, such as snapshots, are not JSON.
    let first = request.body.first { $0 > 32 }
    guard settings.jsonLimits != .default, first == UInt8(ascii: "{") || first == UInt8(ascii: "[") else { return nil }
    do throws(JSONError) { _ = try JSONParser.parse(request.body, limits: settings.jsonLimits) } catch {
      return .errors(400, "failed to parse JSON input: \(error)")
    }
    return nil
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
    case "quit":
      guard request.method == "POST" || request.method == "PUT" else { return .errors(405) }
      environment.quit()
      return HTTPResponse(status: 200)
    case "cache-clear":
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
