package import HTTPClientAPI
package import JSONText
package import Primitives

/// One call of the API, before the client adds what goes with every call.
package struct APIRequest: Sendable {
  package var method: String
  /// Below `/v1`, as a person writes it.
  package var path: String
  package var query: [(name: String, value: String)]
  package var body: [UInt8]?
  package var contentType: String?
  /// Looks around before the request that was meant: never wrapped, never shown in its place.
  package var isPreflight = false
  /// For a body with random values: what repetitions have in common, so that they ask for one approval.
  package var intent: [UInt8]?
  /// See `OutboundRequest.isObsolete`.
  package var isObsolete: (@Sendable () -> Bool)?
  /// See `OutboundRequest.isStalled`.
  package var isStalled: (@Sendable () -> Bool)?
  /// For routes that may respond with a JSON object without the envelope. Anybody can have sent one, so the caller must
  /// show it instead of reporting a success.
  package var acceptsBareObject: Bool = false
  /// Accepts HTML or XML that the server has marked as its own. Any other page comes from a proxy.
  package var acceptsMarkup: Bool = false
  /// For a stream that the server begins at once: gets a warning, on another thread, if nothing arrives for a while.
  package var warnOfSilentStart: (@Sendable (String) -> Void)?

  package init(
    _ method: String, _ path: String, query: [(name: String, value: String)] = [], body: JSONObject? = nil
  ) {
    self.method = method
    self.path = path
    self.query = query
    self.body = body.map { JSONText($0).bytes }
  }

  package static func patch(_ path: String, _ body: JSONObject) -> APIRequest {
    var request = APIRequest("PATCH", path, body: body)
    request.contentType = "application/merge-patch+json"
    return request
  }
}

/// Takes a body piece by piece; false ends the exchange.
package typealias BodySink = (ArraySlice<UInt8>) -> Bool

/// Speaks the API over HTTP: headers, retries, redirects, errors, envelopes.
package struct APIClient {
  package var configuration: ClientConfiguration
  /// Set, no request is sent.
  package var showsInstead: RequestRendering?
  /// Gets the warnings in the headers of each response that has some.
  package var warn: ([String]) -> Void = { _ in }
  /// Gets each request that waits for approval, before it fails with `needsApproval`.
  package var announce: (PendingApproval) -> Void = { _ in }
  /// For programs that repeat requests.
  package var pendingRequests: PendingRequests?
  /// See `withUntrustedPaths`.
  var hasUntrustedPaths: Bool = false
  /// See `entering`.
  var requiresNamespace: Bool = false
  private let http: any HTTPClient
  let sleep: (TimeSpan) -> Void
  private let random: RandomSource

  package init(
    _ configuration: ClientConfiguration, http: any HTTPClient, random: RandomSource,
    sleep: @escaping (TimeSpan) -> Void
  ) {
    self.configuration = configuration
    self.http = http
    self.random = random
    self.sleep = sleep
  }

  // MARK: The verbs of the API

  /// Nil where nothing is there.
  package func read(
    _ path: String, query: [(name: String, value: String)] = []
  ) throws(APIError) -> Secret? {
    try secret(APIRequest("GET", path, query: query), absentIsNil: true)
  }

  package func list(_ path: String) throws(APIError) -> Secret? {
    let list = try secret(APIRequest("GET", path, query: [("list", "true")]), absentIsNil: true)
    guard hasUntrustedPaths, let names = list?.data?["keys"]?.arrayValue else { return list }
    // In a path, these lead to the folder itself, so a walk would never end.
    if let name = ["/", "./", "."].first(where: { names.contains(.string($0)) }) {
      throw .malformed("it has the name \"\(name)\", which only a percent-encoded path can reach; delete that")
    }
    return list
  }

  package func put(_ path: String, _ body: JSONObject?) throws(APIError) -> Secret? {
    try secret(APIRequest("PUT", path, body: body))
  }

  package func post(_ path: String, _ body: JSONObject?) throws(APIError) -> Secret? {
    try secret(APIRequest("POST", path, body: body))
  }

  package func patch(_ path: String, _ body: JSONObject) throws(APIError) -> Secret? {
    try secret(.patch(path, body))
  }

  package func delete(
    _ path: String, query: [(name: String, value: String)] = []
  ) throws(APIError) -> Secret? {
    try secret(APIRequest("DELETE", path, query: query))
  }

  /// Sends and reads the envelope. A 404 that still carries data or warnings is a valid response, such as the metadata
  /// of a deleted version. Where `absentIsNil`, the server's other 404s mean that nothing is there. Those of a proxy,
  /// its redirects and its empty pages are errors.
  package func secret(_ request: APIRequest, absentIsNil: Bool = false) throws(APIError) -> Secret? {
    let (response, url) = try exchange(request)
    return try secret(in: response, from: url, to: request, absentIsNil: absentIsNil)
  }

  /// `isUnchanged` is true if the server says that the request has matched nothing.
  package func change(_ request: APIRequest) throws(APIError) -> (secret: Secret?, isUnchanged: Bool) {
    let (response, url) = try exchange(request)
    let isUnchanged = response.headers.contains { $0.name.lowercased() == "x-coffer-unchanged" }
    return (try secret(in: response, from: url, to: request), isUnchanged)
  }

  func secret(
    in response: OutboundResponse, from url: String, to request: APIRequest, absentIsNil: Bool = false
  ) throws(APIError) -> Secret? {
    if response.status == 404, absentIsNil {
      let error = refusal(response, request, url)
      guard case .refused(let rejection) = error, !rejection.isRaw else { throw error }
      return rejection.envelope
    }
    guard (200..<300).contains(response.status) else { throw refusal(response, request, url) }
    guard let secret = try Secret(body: response.body) else {
      if response.status == 204 || response.status == 202 && !absentIsNil { return nil }
      throw .malformed("the response of \(url) has status \(response.status), but no content")
    }
    if secret.hasEnvelope || request.method == "GET" || request.acceptsBareObject && secret.data != nil {
      return secret
    }
    guard case .envelope = ResponseBody(response.body) else { throw Self.foreignResponse(request) }
    return secret
  }

  /// Sends and reads a response that is a JSON object without the envelope.
  package func object(_ request: APIRequest) throws(APIError) -> JSONObject {
    let response = try raw(request)
    let parsed: JSONValue
    do throws(JSONError) { parsed = try JSONParser.parse(response.body, limits: .unlimited) } catch {
      throw .malformed("the response is not JSON: \(error)")
    }
    guard case .object(let object) = parsed else { throw .malformed("the response is not a JSON object") }
    return object
  }

  /// The response as it came; refusals are errors. If there is a sink, it gets the body, for as long as the server
  /// sends.
  package func raw(_ request: APIRequest, sink: BodySink? = nil) throws(APIError) -> OutboundResponse {
    let (response, url) = try exchange(request, sink: sink)
    guard (200..<300).contains(response.status) else { throw refusal(response, request, url) }
    return response
  }

  private func refusal(_ response: OutboundResponse, _ request: APIRequest, _ url: String) -> APIError {
    var error = ResponseError(response, method: request.method, url: url, namespace: configuration.namespace)
    error.path = request.path
    error.isAnonymous = configuration.token.isEmpty
    let isRefusedByStorage = APIError.refused(error).code == .tooLargeForStorage
    if error.reason == nil, response.status == 413 || isRefusedByStorage, let body = request.body {
      error.reason = SizeLimits(response).reason(for: body, isRefusedByStorage: isRefusedByStorage)
    }
    return .refused(error)
  }

  // MARK: One exchange, with retries and one redirect

  func exchange(
    _ request: APIRequest, sink: BodySink? = nil
  ) throws(APIError) -> (OutboundResponse, url: String) {
    guard configuration.token.unicodeScalars.allSatisfy({ $0.value >= 0x20 && $0.value != 0x7F }) else {
      throw .malformed("configured Vault token contains non-printable characters and cannot be used")
    }
    if hasUntrustedPaths, request.path.split(separator: "/").contains("..") {
      throw .malformed("the path has the segment \"..\", which could lead anywhere")
    }
    var outbound = assemble(request)
    if let showsInstead, !request.isPreflight {
      let isList = request.query.contains { $0.name == "list" && $0.value == "true" }
      throw .shown(showsInstead.text(outbound, path: RequestTarget.cleaned(request.path), isList: isList))
    }
    if sink != nil { outbound.limits.total = nil }
    let start = StreamStart(warn: request.warnOfSilentStart)
    outbound.isObsolete = start.watching(request.isObsolete)
    outbound.isStalled = request.isStalled
    let sink = sink.map { sink -> BodySink in { start.admits($0) && sink($0) } }
    var response = try attempt(outbound, intent: request.intent, sink: sink)
    // A redirect out of the API leads to a page such as a login, which must not get the token.
    if configuration.followsRedirects, [301, 302, 307, 308].contains(response.status),
      let location = response[header: "location"], location.prefix(while: { $0 != "?" }).contains("/v1/")
    {
      try redirect(&outbound, to: location)
      response = try attempt(outbound, intent: request.intent, sink: sink)
    }
    let isPage = start.isPage || response[header: "content-type"]?.lowercased().hasPrefix("text/html") == true
    if (200..<300).contains(response.status), response.status != 204, isPage || response.body[...].beginsLikePage,
      !request.acceptsMarkup || response[header: "x-coffer-markup"] == nil
    {
      throw Self.foreignResponse(request)
    }
    let warnings = ServerWarnings.texts(in: response)
    if !warnings.isEmpty { warn(warnings) }
    if let pending = PendingApproval(response, to: outbound) {
      announce(pending)
      throw .needsApproval(pending)
    }
    return (response, outbound.url)
  }

  private func attempt(_ request: OutboundRequest, intent: [UInt8]?, sink: BodySink?) throws(APIError)
    -> OutboundResponse
  {
    let policy = configuration.retries
    var attempt = 0
    while true {
      attempt += 1
      var wait: TimeSpan
      var hasBegun = false
      do throws(HTTPClientError) {
        let response: OutboundResponse
        if let sink {
          response = try http.streamUnlessPending(request) { piece in
            hasBegun = true
            return sink(piece)
          }
        } else if let pendingRequests {
          response = try pendingRequests.send(request, intent: intent, with: http)
        } else {
          response = try http.send(request)
        }
        if attempt > policy.limit || !policy.repeats(status: response.status) { return response }
        let retryAfter = response[header: "retry-after"].flatMap { Int64($0) }
        wait = policy.delay(attempt: attempt, retryAfter: retryAfter, random: random)
      } catch {
        // The sink cannot take the beginning a second time.
        if attempt > policy.limit || hasBegun || !policy.repeats(after: error) {
          throw .unreachable(method: request.method, url: request.url, error)
        }
        wait = policy.delay(attempt: attempt, retryAfter: nil, random: random)
      }
      sleep(wait)
    }
  }

  /// A standby sends clients to the active node, which needs the token, too. The HTTP client's own redirects would
  /// leave it out.
  private func redirect(_ request: inout OutboundRequest, to location: String) throws(APIError) {
    let (old, new): (ServerAddress, ServerAddress)
    do throws(ClientConfigurationError) {
      old = try ServerAddress(request.url)
      new = location.hasPrefix("/") ? old : try ServerAddress(location)
    } catch {
      throw .malformed("redirect from \(request.url): \(error)")
    }
    if location.hasPrefix("/") {
      request.url = old.origin + location
      return
    }
    if old.isSecure && !new.isSecure { throw .malformed("redirect would cause protocol downgrade") }
    let rest = location.dropFirst(new.origin.utf8.count)
    request.url = new.origin + (rest.hasPrefix("/") ? "" : "/") + rest
    request.unixSocket = nil
  }

  private func assemble(_ request: APIRequest) -> OutboundRequest {
    let address = configuration.address
    var target = RequestTarget.path(request.path, base: address.basePath)
    if !request.query.isEmpty { target += "?" + RequestTarget.query(request.query) }
    var headers = APIHeaders.common(
      token: configuration.token.isEmpty ? nil : configuration.token, namespace: configuration.namespace)
    // The server refuses a length of time that cannot be read. Before a preflight that happens before anything was
    // done.
    if let ttl = wrapTTL(request), !request.isPreflight || TimeSpan(api: ttl) == nil {
      headers.append(("X-Vault-Wrap-TTL", ttl))
    }
    if !request.isPreflight {
      for factor in configuration.multiFactor { headers.append(("X-Vault-MFA", factor)) }
      if configuration.overridesPolicy { headers.append(("X-Vault-Policy-Override", "true")) }
    }
    if let type = request.contentType { headers.append(("Content-Type", type)) }
    if hasUntrustedPaths { headers.append(("X-Coffer-Untrusted-Path", "true")) }
    if requiresNamespace { headers.append(("X-Coffer-Require-Namespace", "true")) }
    headers += configuration.headers
    return configuration.request(request.method, target: target, headers: headers, body: request.body)
  }

  /// What was asked for; wrapping itself always needs a time.
  private func wrapTTL(_ request: APIRequest) -> String? {
    if !configuration.wrapTTL.isEmpty { return configuration.wrapTTL }
    let isWrap = request.path == "sys/wrapping/wrap" && (request.method == "PUT" || request.method == "POST")
    return isWrap ? "5m" : nil
  }
}
