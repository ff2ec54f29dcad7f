internal import EngineAPI
package import HTTPServer
internal import JSONText
package import Kernel
internal import Primitives
internal import ServerLogging
internal import ServerMetrics
internal import WebInterface

/// Converts HTTP requests to requests of the kernel, and its responses to HTTP. It makes no decisions about
/// permissions.
package struct HTTPGateway: HTTPHandler {
  let node: Node
  let spool: SpoolFolder?
  private let pipeline: RequestPipeline
  private let standbyPipeline: StandbyPipeline
  private let listeners: [ListenerBehaviour]
  private let statuses: StatusCounters
  private let hasLoggedNamespace = Locked(false)

  /// - Parameters:
  ///   - listeners: in the same order as the HTTP server's listeners.
  ///   - spool: for the snapshots that clients send. Nil keeps them in memory.
  package init(node: Node, listeners: [ListenerBehaviour], spool: SpoolFolder? = nil) {
    self.node = node
    self.spool = spool
    pipeline = RequestPipeline(node: node)
    standbyPipeline = StandbyPipeline(node: node)
    self.listeners = listeners
    statuses = StatusCounters(node.composition.metrics)
  }

  static let apiPrefix = "/v1/"
  private static let metricsPath = "sys/metrics"
  private static let replicationStatus: StringSet = [
    "sys/replication/status", "sys/replication/dr/status", "sys/replication/performance/status",
  ]

  package func handle(_ request: HTTPRequest) -> HTTPResponse { handle(request, behaviour(request.listener)) }

  /// Processes a request that another node has received.
  package func handle(_ resolved: ResolvedRequest) -> HTTPResponse {
    var behaviour = resolved.rules
    behaviour.nodeHeaders = self.behaviour(0).nodeHeaders
    return handle(resolved.request, behaviour)
  }

  /// Applies the listener's rules for proxies to a request, and lets `forward` get the leader's response to the result.
  func forward(_ request: HTTPRequest, by forward: (ResolvedRequest) -> HTTPResponse?) -> HTTPResponse? {
    let behaviour = behaviour(request.listener)
    do throws(EngineError) {
      guard var response = forward(try ResolvedRequest(request, behaviour)) else { return nil }
      behaviour.setResponseHeaders(for: response.status, in: &response.headers)
      return response
    } catch { return message(.errors(error.status, error.messages), request, behaviour) }
  }

  private func handle(_ request: HTTPRequest, _ behaviour: ListenerBehaviour) -> HTTPResponse {
    guard let origin = CrossOrigin(request, node: node) else {
      return message(route(request, behaviour), request, behaviour)
    }
    // Before anything else, so that a request of a forbidden origin has no effect.
    guard origin.isAllowed else { return message(.errors(403, ["origin not allowed"]), request, behaviour) }
    if origin.asksForUnknownMethod { return message(.errors(405, []), request, behaviour) }
    var response =
      request.method == "OPTIONS" && origin.isPreflight
      ? WireResponse(status: 200, contentType: "", body: .bytes([])) : route(request, behaviour)
    response.headers += origin.responseHeaders
    return message(response, request, behaviour)
  }

  /// Serves a read on a standby. Nil if the leader has to process the request.
  package func handleOnStandby(_ request: HTTPRequest) -> HTTPResponse? {
    let behaviour = behaviour(request.listener)
    guard request.headers["origin"] == nil, RequestPath.cleaned(request.path) == nil,
      let inbound = try? inbound(request, behaviour), let response = standbyPipeline.handle(inbound)
    else { return nil }
    return message(response, request, behaviour)
  }

  package func failure(_ failure: HTTPFailure, listener: Int) -> HTTPResponse {
    let text =
      switch failure {
      case .badRequest(let text): text
      case .bodyTooLarge: "http: request body too large"
      case .headersTooLarge: "the request's headers are too large"
      case .timeout: "the request did not arrive in time"
      case .notImplemented: "not implemented"
      case .unsupportedVersion: "unsupported HTTP version"
      case .overloaded: "the server is overloaded; try again"
      case .tooSlow: "the request took longer than max_request_duration allows; it may still take effect"
      }
    var response = WireResponse.errors(failure.status, [text])
    if failure == .overloaded { response.headers.append(("Retry-After", "1")) }
    if failure == .bodyTooLarge { response.headers.append(behaviour(listener).limitsHeader) }
    return message(response, nil, behaviour(listener))
  }

  /// Whether each node responds to requests for metrics itself, without a token.
  func hasOpenMetrics(_ request: HTTPRequest) -> Bool {
    let behaviour = behaviour(request.listener)
    return behaviour.metricsWithoutToken && request.path == Self.apiPrefix + Self.metricsPath
  }

  /// The response if the request's listener does not have its path. A standby must neither serve it nor pass it on.
  func refusal(of request: HTTPRequest) -> HTTPResponse? {
    let behaviour = behaviour(request.listener)
    return refusal(of: request, behaviour).map { message($0, request, behaviour) }
  }

  private func refusal(of request: HTTPRequest, _ behaviour: ListenerBehaviour) -> WireResponse? {
    if behaviour.servesOnlyMetrics, request.path != Self.apiPrefix + Self.metricsPath { return .errors(404, []) }
    guard behaviour.servesOnlyPublicPKI else { return nil }
    // Lists and help lead to other routes than the path names.
    guard request.path.hasPrefix(Self.apiPrefix), request.query.isEmpty,
      Self.operation(request.method)?.listsNames != true,
      let path = try? Self.path(request.path, .read)
    else { return .errors(404, []) }
    do {
      guard let (engine, traits) = try node.route(of: path, header: request.namespace), engine == "pki",
        traits.contains(.unauthenticated)
      else { return .errors(404, []) }
      return nil
    } catch {
      // Clients must not take a missing CRL for final.
      return .errors(503, [])
    }
  }

  func behaviour(_ listener: Int) -> ListenerBehaviour {
    listeners.indices.contains(listener) ? listeners[listener] : ListenerBehaviour()
  }

  // MARK: Paths

  private func route(_ request: HTTPRequest, _ behaviour: ListenerBehaviour) -> WireResponse {
    if let refusal = refusal(of: request, behaviour) { return refusal }
    if let clean = RequestPath.cleaned(request.path), !endsWithData(request) {
      return Self.redirect(to: clean + (request.query.isEmpty ? "" : "?" + request.query))
    }
    guard request.path.hasPrefix(Self.apiPrefix) else { return routeOutsideAPI(request, behaviour) }
    var response: WireResponse
    do { response = try api(request, behaviour) } catch let error as EngineError {
      response = .errors(error.status, error.messages, data: error.data)
    } catch { response = .errors(500, ["internal error"]) }
    statuses.count(response.status)
    if Self.concernsLimits(request, status: response.status) { response.headers.append(behaviour.limitsHeader) }
    // Clients take a page without this header for that of a proxy.
    if Self.isMarkup(response.contentType) { response.headers.append(("X-Coffer-Markup", "true")) }
    return response
  }

  private func routeOutsideAPI(_ request: HTTPRequest, _ behaviour: ListenerBehaviour) -> WireResponse {
    // Guides for Vault register this address at providers. It names no mount, so it means the usual one.
    if request.path == "/oidc/callback" { return Self.redirect(to: "/v1/auth/oidc/oidc/callback?" + request.query) }
    if request.path == "/v1" { return Self.redirect(to: Self.apiPrefix) }
    guard behaviour.servesWebInterface else { return .errors(404, []) }
    return request.path.hasPrefix("/ui/") ? webInterface(request) : Self.redirect(to: "/ui/")
  }

  /// Nearly every response is JSON, and comparing is much faster than searching.
  private static func isMarkup(_ contentType: String) -> Bool {
    contentType != "application/json" && (contentType.hasPrefix("text/html") || contentType.contains("xml"))
  }

  /// True for refusals that a size can have caused, and for the preflight that comes before an import.
  private static func concernsLimits(_ request: HTTPRequest, status: Int) -> Bool {
    switch status {
    case 200: request.path.hasPrefix("/v1/sys/internal/ui/mounts/")
    // The storage takes at least twice this size.
    case 400: request.body.count > 2048
    default: status == 413
    }
  }

  /// Whether the path is one of a route with the trait `dataInPath`, such as an OCSP request in base64.
  private func endsWithData(_ request: HTTPRequest) -> Bool {
    guard request.path.hasPrefix(Self.apiPrefix), let path = try? Self.path(request.path, .read) else { return false }
    return (try? node.route(of: path, header: request.namespace))?.traits.contains(.dataInPath) ?? false
  }

  private func webInterface(_ request: HTTPRequest) -> WireResponse {
    guard request.method == "GET" || request.method == "HEAD" else { return .errors(405, []) }
    if let page = WebInterface.authorizationPage(path: request.path, query: request.query) {
      return Self.redirect(to: page)
    }
    let file = WebInterface.embedded.response(
      path: request.path, knownTag: request.headers["if-none-match"],
      acceptsGzip: request.headers["accept-encoding"]?.contains("gzip") ?? false)
    let own = interfaceHeaders
    let headers = file.headers.filter { header in !own.contains { $0.name.lowercased() == header.name.lowercased() } }
    return WireResponse(
      status: file.status, contentType: file.contentType, headers: headers + own, body: .bytes(file.body))
  }

  /// The headers that operators set with `sys/config/ui/headers`. They replace those of the web interface.
  private var interfaceHeaders: [(name: String, value: String)] {
    guard let stored = node.state?.responseHeaders.value else { return [] }
    return stored.members.flatMap { member in
      (member.value.arrayValue ?? []).compactMap(\.stringValue).map { (member.name, $0) }
    }
  }

  private static func redirect(to target: String) -> WireResponse {
    let escaped = target.replacing("&", with: "&amp;").replacing("\"", with: "&#34;").replacing("<", with: "&lt;")
    return WireResponse(
      status: 307, contentType: "text/html; charset=utf-8", headers: [("Location", target)],
      body: .bytes(Array("<a href=\"\(escaped)\">Temporary Redirect</a>.\n\n".utf8)))
  }

  // MARK: Requests

  private func api(_ request: HTTPRequest, _ behaviour: ListenerBehaviour) throws -> WireResponse {
    let inbound = try inbound(request, behaviour)
    if inbound.path == Self.metricsPath {
      if behaviour.hidesMetrics { throw EngineError.unsupportedPath }
      if behaviour.metricsWithoutToken { return try metrics(request, inbound.query) }
    }
    return pipeline.handle(inbound)
  }

  private func inbound(_ request: HTTPRequest, _ behaviour: ListenerBehaviour) throws -> InboundRequest {
    if behaviour.requiresRequestHeader && request.headers["x-vault-request"] != "true" {
      throw EngineError(status: 412, messages: ["missing 'X-Vault-Request' header"])
    }
    guard Self.isText(request.query) else { throw EngineError(status: 400, messages: []) }
    var query = try QueryFields.read(request.query)
    try Self.refuseSnapshots(request, &query)
    guard var operation = Self.operation(request.method) else { throw EngineError(status: 405, messages: []) }
    let path = try Self.path(request.path, operation)
    if operation == .read {
      if let list = query.take("list") {
        guard let isList = Coercion.parseBool(list) else { throw EngineError(status: 400, messages: []) }
        if isList { operation = .list }
      }
      if let scan = query.take("scan") {
        guard let isScan = Coercion.parseBool(scan), !isScan || operation != .list else {
          throw EngineError(status: 400, messages: [])
        }
        if isScan { operation = .scan }
      }
      if let help = query.take("help"), Coercion.parseBool(help) == true { operation = .help }
    } else if operation.listsNames {
      query.remove(operation.rawValue)
    }
    let remote = try Forwarding.client(of: request, behaviour.forwarding)
    let headers = request.headers
    let contentType = Self.mediaType(headers["content-type"])
    if operation == .patch {
      try Self.checkPatch(headers["content-type"], contentType)
    }
    try HeaderValidation.check(headers, path: path)
    var token = try Self.token(headers, atMost: behaviour.maxTokenBytes)
    if behaviour.hidesReplicationStatus, Self.replicationStatus.contains(path) { throw EngineError.unsupportedPath }
    if token.containsByte(where: { $0 < 0x20 }) { token = "" }
    let maxDuration = behaviour.maxRequestDuration
    return InboundRequest(
      id: node.composition.random.uuid(), operation: operation, path: path, query: query.object, body: request.body,
      spooledBody: request.spooledBody?.source, contentType: contentType,
      headers: HeaderView(request, behaviour.forwarding), token: token,
      wrapTTL: try Self.wrapTTL(headers), wrapsAsJWT: headers["x-vault-wrap-format"]?.lowercased() == "jwt",
      remoteAddress: remote.address, remotePort: remote.port,
      clientCertificates: try Forwarding.clientCertificates(of: request, behaviour.forwarding),
      received: node.time.expiry,
      limits: behaviour.jsonLimits,
      deadline: maxDuration > .zero ? request.arrived &+ UInt64(maxDuration.nanoseconds) : .max,
      acceptsUnprintablePaths: !behaviour.checksPrintable, unauthenticatedTraits: behaviour.unauthenticatedTraits,
      namespaceHeader: request.namespace, isProbe: behaviour.sendsProbes, client: request.client)
  }

  /// The path below the API's prefix, decoded.
  static func path(_ target: String, _ operation: Operation) throws(EngineError) -> String {
    guard isText(target) else { throw notText(operation) }
    // Most paths contain no escapes. Searching the whole target is faster than searching a slice.
    if !target.containsByte(where: { $0 == UInt8(ascii: "%") }) { return target.part(from: apiPrefix.utf8.count) }
    let encoded: Substring.UTF8View = target.utf8.dropFirst(apiPrefix.utf8.count)
    guard let bytes = PercentEncoding.decodeBytes(encoded) else { throw EngineError(status: 400, messages: []) }
    guard let path = String(validating: bytes, as: UTF8.self) else { throw notText(operation) }
    return path
  }

  /// Names are always valid UTF-8, so nothing is stored at such a path.
  private static func notText(_ operation: Operation) -> EngineError {
    EngineError(status: operation == .read || operation.listsNames ? 404 : 400, messages: [])
  }

  /// The parser replaces invalid UTF-8 by U+FFFD, so two different names could become one.
  private static func isText(_ target: String) -> Bool {
    !target.containsByte(where: { $0 == 0xEF }) || !target.unicodeScalars.contains("\u{FFFD}")
  }

  private static func operation(_ method: String) -> Operation? {
    switch method {
    case "GET": .read
    case "PUT", "POST": .update
    case "LIST": .list
    case "SCAN": .scan
    case "DELETE": .delete
    case "PATCH": .patch
    case "HEAD": .header
    case "OPTIONS": .options
    case "HELP": .help
    default: nil
    }
  }

  /// Coffer cannot read or recover from loaded snapshots. Without this error, such a request would read or change the
  /// current data.
  private static func refuseSnapshots(_ request: HTTPRequest, _ query: inout QueryFields) throws(EngineError) {
    let isRecover = request.method == "RECOVER"
    var id = query.take("read_snapshot_id") ?? query.take("recover_snapshot_id") ?? ""
    if id.isEmpty, let header = request.headers["x-vault-recover-snapshot-id"],
      isRecover || operation(request.method) == .update
    {
      id = header
    }
    if !id.isEmpty { throw .invalid("unable to lock snapshot: loaded snapshots not supported") }
    if isRecover { throw .invalid("missing required snapshot ID") }
  }

  private static func mediaType(_ header: String?) -> String {
    guard let header else { return "" }
    // Fast path for the usual value.
    if header == "application/json" { return header }
    let bytes = header.utf8.prefix { $0 != UInt8(ascii: ";") }.filter { $0 != 0x20 && $0 != 9 }
    return String(decoding: bytes, as: UTF8.self).lowercased()
  }

  private static func checkPatch(_ header: String?, _ mediaType: String) throws(EngineError) {
    guard let header, !header.isEmpty else { throw .invalid("mime: no media type") }
    guard mediaType.contains("/") else { throw .invalid("mime: expected slash after first token") }
    guard mediaType == "application/merge-patch+json" || mediaType == "application/scim+json" else {
      throw EngineError(
        status: 415, messages: ["PATCH requires Content-Type of application/merge-patch+json, provided \(mediaType)"])
    }
  }

  static func token(_ headers: HTTPHeaders, atMost limit: Int) throws(EngineError) -> String {
    var token = headers["x-vault-token"] ?? ""
    if token.isEmpty, let authorization = headers["authorization"], authorization.hasPrefix("Bearer ") {
      token = String(authorization.dropFirst(7))
    }
    guard token.utf8.count <= limit else {
      throw .invalid("authentication token exceeds maximum allowed header size of \(limit) bytes")
    }
    return token
  }

  /// Nil if the header is absent or zero: the response is not wrapped.
  private static func wrapTTL(_ headers: HTTPHeaders) throws(EngineError) -> TimeSpan? {
    guard let text = headers["x-vault-wrap-ttl"], !text.isEmpty else { return nil }
    guard let span = TimeSpan(api: text) else {
      throw .invalid("error parsing X-Vault-Wrap-TTL header: \(Coercion.durationReason(text))")
    }
    guard span >= .zero else {
      throw .invalid("error parsing X-Vault-Wrap-TTL header: requested wrap ttl cannot be negative")
    }
    return span == .zero ? nil : span
  }

  private func metrics(_ request: HTTPRequest, _ query: JSONObject) throws(EngineError) -> WireResponse {
    let registry = node.composition.metrics
    let accepts = request.headers.values("accept").joined(separator: ",")
    if query["format"]?.stringValue == "prometheus" || accepts.contains("openmetrics") || accepts.contains("prometheus")
    {
      guard node.settings.prometheusIsEnabled else { throw .invalid("prometheus is not enabled") }
      return WireResponse(
        status: 200, contentType: "text/plain; version=0.0.4; charset=utf-8",
        body: .bytes(Array(registry.prometheus().utf8)))
    }
    return .json(200, JSONText(registry.json()).bytes)
  }

  // MARK: Responses

  private static let transportSecurity = (
    name: "Strict-Transport-Security", value: "max-age=31536000; includeSubDomains"
  )

  private func message(
    _ response: WireResponse, _ request: HTTPRequest?, _ behaviour: ListenerBehaviour
  ) -> HTTPResponse {
    var headers: [(name: String, value: String)] = []
    headers.reserveCapacity(4 + behaviour.nodeHeaders.count + response.headers.count)
    if !response.headers.contains(where: { $0.name == "Cache-Control" }) {
      headers.append(("Cache-Control", "no-store"))
    }
    // Some clients compare this value exactly, also for empty responses.
    headers.append(("Content-Type", response.contentType.isEmpty ? "application/json" : response.contentType))
    headers.append(Self.transportSecurity)
    switch response.body {
    case .bytes: break
    // By default, nginx sends nothing of a response until its buffer is full.
    case .stream, .messages: headers.append(("X-Accel-Buffering", "no"))
    }
    behaviour.setResponseHeaders(for: response.status, in: &headers)
    headers += behaviour.nodeHeaders
    if let namespace = request?.headers["x-vault-namespace"], !namespace.isEmpty {
      // Vault's free edition adds a slash.
      let isIgnored = node.ignoresNamespaceHeader == true
      headers.append(("X-Vault-Namespace", isIgnored && !namespace.hasSuffix("/") ? namespace + "/" : namespace))
      if isIgnored, request?.namespace != .root { headers.append(ignoredNamespace()) }
    }
    headers += response.headers
    switch response.body {
    case .bytes(let bytes):
      return HTTPResponse(
        status: response.status, headers: headers, body: .bytes(redacted(bytes, request, behaviour)))
    case .stream(let produce):
      return HTTPResponse(
        status: response.status, headers: headers, body: .stream { writer in try produce { try writer.write($0) } })
    case .messages(let stream):
      return HTTPResponse(status: response.status, headers: headers, body: .messages(MessageSource(stream: stream)))
    }
  }

  /// Anybody can send the header, so only the first one is logged.
  private func ignoredNamespace() -> (name: String, value: String) {
    let isFirst = hasLoggedNamespace.withLock { logged in
      defer { logged = true }
      return !logged
    }
    if isFirst { node.log.warn("a request had the header X-Vault-Namespace, which is ignored") }
    return (WireResponse.warningHeader, NamespaceHeader.ignoredWarning)
  }

  private static let redactedPaths = [
    "/v1/sys/health", "/v1/sys/seal-status", "/v1/sys/leader", "/v1/sys/unseal",
  ].map { Array($0.utf8) }

  /// Removes the values that the listener hides from callers without a valid token. Only status endpoints contain them.
  private func redacted(_ bytes: [UInt8], _ request: HTTPRequest?, _ behaviour: ListenerBehaviour) -> [UInt8] {
    guard behaviour.redactsVersion || behaviour.redactsAddresses || behaviour.redactsClusterName, let request,
      let path = PercentEncoding.decodeBytes(request.path.utf8[...]), Self.redactedPaths.contains(path),
      !hasValidToken(request, behaviour), var object = try? JSONParser.parse(bytes).objectValue
    else { return bytes }
    func clear(_ names: [String]) { for name in names where object[name] != nil { object[name] = "" } }
    if behaviour.redactsVersion { clear(["version", "build_date"]) }
    if behaviour.redactsAddresses { clear(["leader_address", "leader_cluster_address"]) }
    if behaviour.redactsClusterName { clear(["cluster_name"]) }
    return JSONText(object).bytes + [UInt8(ascii: "\n")]
  }

  /// False on a sealed node, which cannot check tokens.
  private func hasValidToken(_ request: HTTPRequest, _ behaviour: ListenerBehaviour) -> Bool {
    guard let token = try? Self.token(request.headers, atMost: behaviour.maxTokenBytes), !token.isEmpty,
      let client = try? Forwarding.client(of: request, behaviour.forwarding)
    else { return false }
    return node.state?.isValid(token: token, from: client.address) ?? false
  }
}

extension HTTPRequest {
  var namespace: NamespaceHeader { NamespaceHeader(headers.values("x-vault-namespace")) }
}

private final class HeaderView: HeaderSource {
  let headers: HTTPHeaders
  /// A header that only trusted proxies may set; nil if this request may have it.
  private let removed: String?

  init(_ request: HTTPRequest, _ settings: ForwardingSettings) {
    headers = request.headers
    removed = settings.clientCertificateHeader.flatMap { Forwarding.isFromProxy(request, settings) ? nil : $0.name }
  }

  func values(_ name: String) -> [String] { name == removed ? [] : headers.values(name) }
}
