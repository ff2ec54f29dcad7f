internal import AccessPolicy
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import Tokens

/// What the server needs to perform a request later. It can contain secrets, and is stored apart from the request.
struct PendingCall: Record {
  static let maximumBytes: Int = 256 << 10

  /// As the client has spelled it.
  var path: String = ""
  var mountID: String = ""
  /// The pattern of its route. An upgrade of a KV mount gives the same path another meaning.
  var route: String = ""
  /// The approval is for these objects, whatever the request would select later.
  var otherPaths: [String] = []
  var fields: JSONObject = [:]
  /// The fields as approvers see them.
  var maskedFields: JSONObject = [:]
  var wrapTTL: TimeSpan?
  var wrapsAsJWT: Bool = false
  var isCreateOnly: Bool = false
  var tokenKey: String = ""
  var tokenReference: String = ""

  static let schema: RecordSchema<PendingCall> = RecordSchema("the content of a held request") { call in
    call.state(\.path, "path")
    call.state(\.mountID, "mount_id")
    call.state(\.route, "route")
    call.state(\.otherPaths, "other_paths")
    call.state(\.fields, "fields")
    call.state(\.maskedFields, "masked_fields")
    call.state(\.wrapTTL, "wrap_ttl")
    call.state(\.wrapsAsJWT, "wraps_as_jwt")
    call.state(\.isCreateOnly, "create_only")
    call.state(\.tokenKey, "token_key")
    call.state(\.tokenReference, "token_reference")
  }
}

extension PendingCall {
  init(_ exchange: Exchange, route: MountedEngine.BoundRoute, token: TokenEntry) throws(EngineError) {
    let bytes = exchange.controlledPaths.reduce(JSONText(exchange.fields).bytes.count) { $0 + $1.utf8.count }
    guard bytes <= Self.maximumBytes else {
      throw EngineError(
        status: 413, messages: ["a request that needs approval can have at most \(Self.maximumBytes >> 10) KiB"])
    }
    var shown = exchange.fields.masked(except: route.traits.contains(.freeFields) ? [] : route.fields)
    for name in ["policy", "rules"] where exchange.mountPoint == "sys/" {
      if let text = shown[name]?.stringValue, let plain = try? PolicyText.decoded(text) { shown[name] = .string(plain) }
    }
    self.init(
      path: exchange.request.path, mountID: exchange.mountSnapshot?.entry.uuid ?? "",
      route: "\(route.pattern)", otherPaths: exchange.controlledPaths, fields: exchange.fields,
      maskedFields: shown,
      wrapTTL: exchange.request.wrapTTL, wrapsAsJWT: exchange.request.wrapsAsJWT,
      isCreateOnly: exchange.isCreateOnly, tokenKey: token.key, tokenReference: token.reference)
  }

  /// The same request again, from the client that unwraps it. It has no headers, because approvers have seen none.
  func request(_ operation: Operation, id: String, in namespace: NamespacePath, by unwrapping: InboundRequest)
    -> InboundRequest
  {
    let hasBody = operation.isWrite || operation == .patch
    return InboundRequest(
      id: id, operation: operation.isWrite ? .update : operation, path: namespace.description + path,
      query: hasBody ? [:] : fields, body: hasBody ? JSONText(fields).bytes : [], contentType: "application/json",
      headers: NoHeaders(), token: "", wrapTTL: wrapTTL, wrapsAsJWT: wrapsAsJWT,
      remoteAddress: unwrapping.remoteAddress, remotePort: unwrapping.remotePort,
      clientCertificates: unwrapping.clientCertificates, received: unwrapping.received, limits: unwrapping.limits,
      deadline: unwrapping.deadline, acceptsUnprintablePaths: unwrapping.acceptsUnprintablePaths)
  }
}
