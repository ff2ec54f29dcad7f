internal import EngineAPI
internal import JSONText
internal import Primitives
internal import Protobuf

/// Converts a plugin's response to a client's request.
struct ClientReply {
  /// They frame the response, or protect the web interface, so no operator can allow them.
  private static let fixedHeaders: StringSet = [
    "connection", "content-length", "content-security-policy", "transfer-encoding", "x-content-type-options",
  ]
  private static let maximumHeaderBytes: Int = 32 << 10

  let result: BackendResult
  let call: Call
  let route: PluginRoute
  let settings: MountSettings

  /// - Parameter lease: that of the response's secret.
  func reply(with lease: LeaseRequest?) throws -> Reply {
    if var failure = result.failure {
      failure.headers = try limited(result.response.map(allowedHeaders) ?? [])
      throw failure
    }
    guard let response = result.response else { return .none }
    if call.operation == .help { return Reply(.plain(JSONText(result.data ?? [:]))) }
    let auth = try response.message(2)
    guard auth == nil || route == .login else { throw EngineError.misbehaviour("only a login can create a token") }
    guard lease == nil || !route.isOpen else { throw EngineError.misbehaviour("a lease needs a client with a token") }
    var reply: Reply
    if let other = try redirect(to: response.text(4)) ?? rawReply() {
      guard auth == nil, lease == nil else { throw EngineError.misbehaviour("it has no place for its token or lease") }
      reply = other
    } else if let auth {
      var grant = try PluginLogin.grant(auth, path: call.path)
      grant.responseData = result.data.map { JSONText($0) }
      reply = Reply(.login(grant))
    } else if call.operation == .list, lease == nil, result.data?["keys"] == .array([]) {
      return .none
    } else {
      reply = .data(result.data.map { JSONText($0) } ?? .null)
    }
    reply.lease = lease
    if reply.status == nil { reply.warnings = response.texts(5) }
    reply.headers = try limited(reply.headers + allowedHeaders(of: response))
    if let ttl = try response.message(6)?.duration(1), ttl > .zero { reply.wrapTTL = min(ttl, settings.maxTTL) }
    return reply
  }

  private func limited(_ headers: [(name: String, value: String)]) throws -> [(name: String, value: String)] {
    guard headers.reduce(0, { $0 + $1.value.utf8.count + 64 }) <= Self.maximumHeaderBytes else {
      throw EngineError.misbehaviour("its headers are too large")
    }
    return headers
  }

  private func redirect(to location: String) throws(EngineError) -> Reply? {
    if location.isEmpty { return nil }
    // Clients send their token to the new address, which may be the plugin's own.
    guard call.principal == nil || settings.allowedResponseHeaders.contains("location") else {
      throw .misbehaviour("to redirect a client with a token, add Location to the mount's allowed_response_headers")
    }
    var reply = Reply(.none, status: 307)
    reply.headers = [("Location", location)]
    return reply
  }

  /// Nil unless the plugin asks for a response without an envelope.
  private func rawReply() throws(EngineError) -> Reply? {
    guard let data = result.data, let code = data["http_status_code"] else { return nil }
    guard let status = code.int64Value, (200...599).contains(status) else {
      throw .misbehaviour("its status is invalid")
    }
    let type = data["http_content_type"]?.stringValue ?? ""
    guard status == 204 || (1...256).contains(type.utf8.count) else { throw .misbehaviour("it has no content type") }
    let body = data["http_raw_body"]?.stringValue ?? ""
    var reply = Reply(.raw(contentType: type, (try? Base64.decode(body)) ?? Array(body.utf8)), status: Int(status))
    // A page from a plugin would otherwise have the origin of the web interface, and could read its token.
    reply.headers = [
      ("Content-Security-Policy", "sandbox allow-scripts allow-forms allow-popups"),
      ("X-Content-Type-Options", "nosniff"),
    ]
    for (key, name) in [("http_raw_cache_control", "Cache-Control"), ("http_www_authenticate", "WWW-Authenticate")] {
      if let value = data[key]?.stringValue { reply.headers.append((name, value)) }
    }
    return reply
  }

  private func allowedHeaders(of response: ProtobufMessage) throws -> [(name: String, value: String)] {
    try response.messages(7).flatMap { header -> [(name: String, value: String)] in
      let name = header.text(1)
      let key = name.lowercased()
      guard name.utf8.allSatisfy({ $0 < 0x80 }), settings.allowedResponseHeaders.contains(key),
        !Self.fixedHeaders.contains(key)
      else { return [] }
      return try header.message(2)?.texts(1).map { (name, $0) } ?? []
    }
  }
}
