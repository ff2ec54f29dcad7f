internal import Client
internal import HTTPClientAPI
internal import HTTPServer
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import ServerMetrics

/// Passes requests on to the server, with the agent's token if the configuration says so.
struct Forwarder: Sendable {
  /// They belong to one connection, or are set anew for the next one.
  private static let connectionHeaders: StringSet = [
    "connection", "content-length", "expect", "host", "keep-alive", "proxy-authenticate", "proxy-authorization",
    "proxy-connection", "te", "trailer", "transfer-encoding", "upgrade", "date",
  ]
  /// A response that is wrapped, compressed or cut could not be searched for the token.
  private static let formHeaders: StringSet = ["x-vault-wrap-ttl", "accept-encoding", "range"]

  private let configuration: ProxyConfiguration
  private let cache: LeaseCache?
  private let environment: ProxyEnvironment
  private let errors: Counter

  init(_ configuration: ProxyConfiguration, cache: LeaseCache?, environment: ProxyEnvironment) {
    self.configuration = configuration
    self.cache = cache
    self.environment = environment
    errors = environment.metrics.counter("vault.proxy.error")
  }

  /// - Parameter duration: how long the server may take. Zero for the client's usual limit.
  func forward(_ request: HTTPRequest, to target: ProxyTarget, within duration: TimeSpan) -> HTTPResponse {
    let own = target.isAPI ? token(for: request) : nil
    let token = own?.text ?? clientsToken(request) ?? ""
    let namespace = namespace(request)
    guard var outbound = outbound(request, target, own, namespace) else {
      return .errors(400, "the request's target must be a path")
    }
    if duration > .zero { outbound.limits.total = min(outbound.limits.total ?? duration, duration) }
    guard let cache else { return send(outbound, for: request, target, hasOwnToken: own != nil) }
    let key = CacheKey(outbound)
    if let hit = cache.response(key) { return hit }
    return cache.sharing(key) {
      let response = send(outbound, for: request, target, hasOwnToken: own != nil)
      let worksOnce = target.spendsCredential || request.headers["x-vault-mfa"] != nil
      return cache.record(response, to: request, worksOnce ? nil : key, token: token, namespace: namespace)
    }
  }

  /// The agent's token, if the request should get it.
  private func token(for request: HTTPRequest) -> SecretBytes? {
    switch configuration.autoAuthToken {
    case .unused: return nil
    case .ifMissing: return clientsToken(request) == nil ? environment.token() : nil
    case .always: return environment.token()
    }
  }

  private func clientsToken(_ request: HTTPRequest) -> String? {
    if let token = request.headers["x-vault-token"], !token.isEmpty { return token }
    guard let value = request.headers["authorization"], value.lowercased().hasPrefix("bearer ") else { return nil }
    return value.dropFirst(7).trimmingWhitespace()
  }

  private func namespace(_ request: HTTPRequest) -> String {
    let configured = environment.server.configuration.namespace
    guard let own = request.headers["x-vault-namespace"], !own.isEmpty else { return configured }
    if !configuration.prependsNamespace || configured.isEmpty { return own }
    return NamespaceSpelling.prefix(configured) + own.drop { $0 == "/" }
  }

  // MARK: Request and response

  private func send(_ outbound: OutboundRequest, for request: HTTPRequest, _ target: ProxyTarget, hasOwnToken: Bool)
    -> HTTPResponse
  {
    let response: OutboundResponse
    do throws(HTTPClientError) { response = try environment.server.http.send(outbound) } catch {
      errors.increment()
      environment.log.warn("a request could not be passed on", [("path", request.path), ("error", error.description)])
      return .errors(error.kind == .timeout ? 504 : 502, error.description)
    }
    if hasOwnToken, response.status == 403 { environment.tokenRefused() }
    let headers = response.headers.filter { !Self.connectionHeaders.contains($0.name.lowercased()) }
    let body = hasOwnToken && target.describesToken ? Self.withoutToken(response.body) : response.body
    // The last guard, for a response that could not be parsed or came from another path. Short tokens, such as `root`,
    // are ordinary words.
    if hasOwnToken, let token = outbound.headers.last(where: { $0.name == "X-Vault-Token" })?.value,
      token.utf8.count >= 20, Self.contains(body, token)
    {
      return .errors(502, "the server's response contains the proxy's token")
    }
    return HTTPResponse(status: response.status, headers: headers, body: .bytes(body))
  }

  /// Nil if the request would not go to the server.
  private func outbound(
    _ request: HTTPRequest, _ target: ProxyTarget, _ own: SecretBytes?, _ namespace: String
  ) -> OutboundRequest? {
    let isSearched = own != nil && target.describesToken
    let headers = request.headers.all.filter { field in
      if isSearched, Self.formHeaders.contains(field.name) { return false }
      if Self.connectionHeaders.contains(field.name) || field.name == "x-vault-namespace" { return false }
      return own == nil || field.name != "x-vault-token" && field.name != "authorization"
    }
    let hasBody = !request.body.isEmpty || ["POST", "PUT", "PATCH"].contains(request.method)
    let body = hasBody ? request.body : nil
    guard var outbound = environment.server.outbound(request.method, target, headers: headers, body: body) else {
      return nil
    }
    if let own { outbound.headers.append(("X-Vault-Token", own.text)) }
    if !namespace.isEmpty { outbound.headers.append(("X-Vault-Namespace", namespace)) }
    return outbound
  }

  /// Clients can use the agent's token, but not take it along.
  private static func withoutToken(_ body: [UInt8]) -> [UInt8] {
    guard case .object(var object)? = try? JSONParser.parse(body, limits: .unlimited) else { return body }
    for (section, names) in [("data", ["id", "accessor"]), ("auth", ["client_token", "accessor"])] {
      guard case .object(var inner)? = object[section] else { continue }
      for name in names { inner[name] = nil }
      object[section] = .object(inner)
    }
    return JSONText(object).bytes + [10]
  }

  private static func contains(_ body: [UInt8], _ token: String) -> Bool {
    let token = Array(token.utf8)
    return body.indices.contains { body[$0] == token[0] && body[$0...].starts(with: token) }
  }
}
