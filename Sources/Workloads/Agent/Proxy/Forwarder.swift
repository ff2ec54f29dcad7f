internal import Client
internal import HTTPClientAPI
internal import HTTPServer
internal import JSONText
internal import Primitives
internal import SecretMemory

/// Passes requests on to the server, with the agent's token if the configuration says so.
struct Forwarder: Sendable {
  /// They belong to one connection, or are set anew for the next one.
  private static let connectionHeaders: StringSet = [
    "connection", "content-length", "expect", "host", "keep-alive", "proxy-authenticate", "proxy-authorization",
    "proxy-connection", "te", "trailer", "transfer-encoding", "upgrade", "date",
  ]
  /// Requests whose responses contain the token that they were sent with.
  private static let tokenPaths: StringSet = [
    "/v1/auth/token/lookup-self", "/v1/auth/token/lookup", "/v1/auth/token/renew-self", "/v1/auth/token/renew",
  ]

  private let configuration: ProxyConfiguration
  private let cache: LeaseCache?
  private let environment: ProxyEnvironment

  init(_ configuration: ProxyConfiguration, cache: LeaseCache?, environment: ProxyEnvironment) {
    self.configuration = configuration
    self.cache = cache
    self.environment = environment
  }

  func forward(_ request: HTTPRequest) -> HTTPResponse {
    guard Self.hasPlainTarget(request) else { return .errors(400, "the request's target must be a path") }
    let own = token(for: request)
    let token = own?.text ?? clientsToken(request) ?? ""
    let namespace = namespace(request)
    let outbound = outbound(request, own, namespace)
    guard let cache else { return send(outbound, for: request, hasOwnToken: own != nil) }
    let key = CacheKey(outbound)
    if let hit = cache.response(key) { return hit }
    return cache.sharing(key) {
      let response = send(outbound, for: request, hasOwnToken: own != nil)
      return cache.record(response, to: request, key, token: token, namespace: namespace)
    }
  }

  /// The target is appended to the server's address. Without a slash at its beginning, it could change the host. With
  /// `#`, the server would get another path than the one that is examined here.
  private static func hasPlainTarget(_ request: HTTPRequest) -> Bool {
    let fragment = UInt8(ascii: "#")
    return request.method != "CONNECT" && request.path.utf8.first == UInt8(ascii: "/")
      && !request.path.utf8.contains(fragment) && !request.query.utf8.contains(fragment)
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
    return configured + (configured.hasSuffix("/") ? "" : "/") + own
  }

  // MARK: Request and response

  private func send(_ outbound: OutboundRequest, for request: HTTPRequest, hasOwnToken: Bool) -> HTTPResponse {
    let response: OutboundResponse
    do throws(HTTPClientError) { response = try environment.server.http.send(outbound) } catch {
      environment.metrics.counter("vault.proxy.error").increment()
      environment.log.warn("a request could not be passed on", [("path", request.path), ("error", error.description)])
      return .errors(error.kind == .timeout ? 504 : 502, error.description)
    }
    if hasOwnToken, response.status == 403 { environment.tokenRefused() }
    let headers = response.headers.filter { !Self.connectionHeaders.contains($0.name.lowercased()) }
    let hidesToken = hasOwnToken && Self.describesToken(request.path)
    return HTTPResponse(
      status: response.status, headers: headers,
      body: .bytes(hidesToken ? Self.withoutToken(response.body) : response.body))
  }

  private func outbound(_ request: HTTPRequest, _ own: SecretBytes?, _ namespace: String) -> OutboundRequest {
    // A wrapped response could not be searched for the token.
    let isUnwrapped = own != nil && Self.describesToken(request.path)
    var headers = request.headers.all.filter { field in
      if isUnwrapped, field.name == "x-vault-wrap-ttl" { return false }
      if Self.connectionHeaders.contains(field.name) || field.name == "x-vault-namespace" { return false }
      return own == nil || field.name != "x-vault-token" && field.name != "authorization"
    }
    if let own { headers.append(("X-Vault-Token", own.text)) }
    if !namespace.isEmpty { headers.append(("X-Vault-Namespace", namespace)) }
    let target = request.path + (request.query.isEmpty ? "" : "?" + request.query)
    let hasBody = !request.body.isEmpty || ["POST", "PUT", "PATCH"].contains(request.method)
    return environment.server.outbound(
      request.method, target: target, headers: headers, body: hasBody ? request.body : nil)
  }

  /// Also for other spellings of the path, which the server accepts or redirects.
  private static func describesToken(_ path: String) -> Bool {
    let decoded = PercentEncoding.decodeBytes(path.utf8[...]).map { String(decoding: $0, as: UTF8.self) } ?? path
    var segments: [Substring] = []
    for segment in decoded.split(separator: "/") where segment != "." {
      if segment == ".." { _ = segments.popLast() } else { segments.append(segment) }
    }
    return tokenPaths.contains("/" + segments.joined(separator: "/"))
  }

  /// Clients can use the agent's token, but not take it along.
  private static func withoutToken(_ body: [UInt8]) -> [UInt8] {
    guard case .object(var object)? = try? JSONParser.parse(body) else { return body }
    for (section, names) in [("data", ["id", "accessor"]), ("auth", ["client_token", "accessor"])] {
      guard case .object(var inner)? = object[section] else { continue }
      for name in names { inner[name] = nil }
      object[section] = .object(inner)
    }
    return JSONText(object).bytes + [10]
  }
}
