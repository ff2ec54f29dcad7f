package import EngineAPI
package import JSONText
package import Primitives
package import StorageAPI

/// The information about a wrapped response that the client receives instead of it.
package struct WrapInfo: Sendable {
  package var token: String
  package var accessor: String
  package var ttl: TimeSpan
  package var creationTime: Timestamp
  package var creationPath: String
  /// The accessor of the wrapped token or SecretID; empty for none.
  package var wrappedAccessor: String
  /// Not empty if the token stands for a request that waits for approval.
  var approvalID: String = ""

  /// The envelope's `wrap_info`.
  package var json: JSONText {
    var w = JSONWriter()
    w.beginObject()
    w.name("token")
    w.string(token)
    w.name("accessor")
    w.string(accessor)
    w.name("ttl")
    w.int(ttl.seconds)
    w.name("creation_time")
    w.string(creationTime.rfc3339)
    w.name("creation_path")
    w.string(creationPath)
    if !wrappedAccessor.isEmpty {
      w.name("wrapped_accessor")
      w.string(wrappedAccessor)
    }
    if !approvalID.isEmpty {
      w.name("approval_id")
      w.string(approvalID)
    }
    w.endObject()
    return JSONText(trusted: w.bytes)
  }

  /// The complete response, which contains only the `wrap_info`.
  package var envelope: JSONText {
    var w = JSONWriter()
    w.beginObject()
    w.name("request_id")
    w.string("")
    w.name("lease_id")
    w.string("")
    w.name("renewable")
    w.bool(false)
    w.name("lease_duration")
    w.int(0)
    w.name("data")
    w.null()
    w.name("wrap_info")
    w.text(json)
    w.name("warnings")
    w.null()
    w.name("auth")
    w.null()
    w.name("mount_type")
    w.string("")
    w.endObject()
    return JSONText(trusted: w.bytes)
  }
}

/// A response that can be wrapped and unwrapped.
package struct UnwrappedResponse: Sendable {
  /// The body as it would have been sent without wrapping.
  package var body: [UInt8]
  /// Nil if the body is an envelope.
  package var contentType: String?
  package var status: Int

  package init(body: [UInt8], contentType: String? = nil, status: Int) {
    self.body = body
    self.contentType = contentType
    self.status = status
  }

  package var reply: Reply {
    if let contentType { return Reply(.raw(contentType: contentType, body), status: status) }
    return Reply(.envelope(JSONText(trusted: body)), status: status)
  }
}

/// Response wrapping. Each response is stored in the cubbyhole of a single-use token, and the holder of the token can
/// fetch it.
package final class Wrapping: Sendable {
  /// The namespace of a new wrapping token.
  package struct Place: Sendable {
    package static let root: Place = Place(namespaceID: .root, cubbyholeMounts: [])

    let namespaceID: NamespaceID
    let cubbyholeMounts: [String]

    /// - Parameter cubbyholeMounts: as in `TokenEntry`.
    package init(namespaceID: NamespaceID, cubbyholeMounts: [String]) {
      self.namespaceID = namespaceID
      self.cubbyholeMounts = cubbyholeMounts
    }
  }

  private let store: any LogicalStore
  private let tokens: TokenStore
  private let random: RandomSource
  let signer: TokenSigner
  private let opened = Locked(OpenedResponses())

  /// - Parameter address: the address of this server, for tokens in JWT format.
  package init(
    store: any LogicalStore, tokens: TokenStore, address: String = "", random: RandomSource
  ) {
    signer = TokenSigner(store: store, address: address)
    self.store = store
    self.tokens = tokens
    self.random = random
  }

  package func publicKey() throws -> WrappingPublicKey { try signer.publicKey() }

  /// Like `TokenStore.namespaceID(ofToken:)`, but also for tokens in JWT format.
  package func namespaceID(ofToken text: String) throws -> NamespaceID? {
    try tokens.namespaceID(ofToken: try signer.token(text))
  }

  package static let invalidToken = EngineError.invalid("wrapping token is not valid or does not exist")

  /// Stores the response for `ttl` with one batch of writes.
  /// - Parameter path: the path of the request, which appears as `creation_path`.
  /// - Parameter creator: the name of the caller, which whoever holds the token can look up.
  package func wrap(
    _ unwrapped: UnwrappedResponse, in place: Place, path: String, ttl: TimeSpan, asJWT: Bool, wrappedAccessor: String,
    creator: String = "", now: Timestamp
  ) throws -> WrapInfo {
    var content = Content(unwrapped)
    content.creator = creator
    return try wrap(
      content, in: place, path: path, ttl: ttl, asJWT: asJWT, wrappedAccessor: wrappedAccessor, now: now, replacing: nil
    )
  }

  /// The wrapping token of a request to unwrap, rewrap or look up: the field `token`, or else the caller's own token.
  ///
  /// Call this before the request has any other effect, so that an invalid wrapping token does not use up anything.
  /// - Parameter field: the unconverted field; nil if the request does not have it.
  /// - Throws: `EngineError` if this is not a usable wrapping token.
  package func admit(field: JSONValue?, callerToken: String, now: Timestamp) throws -> String {
    let text: String
    if let field, !field.isNull {
      text = field.stringValue ?? ""
      if text.isEmpty { throw EngineError.denied("error validating wrapping token: empty token in request body") }
    } else {
      text = callerToken
      if text.isEmpty { throw EngineError.denied("error validating wrapping token: token is empty") }
    }
    let token = try signer.token(text)
    guard try tokens.lookup(token, now: now)?.isWrapping == true else { throw Self.invalidToken }
    return token
  }

  /// Returns the response and revokes the token. If there are several callers at the same time, only one gets it.
  /// - Parameter caller: the caller's token. If it is the wrapping token itself, its use is already consumed, and the
  ///   code that consumed it revokes the token after the request.
  package func unwrap(_ text: String, caller: TokenEntry?, now: Timestamp) throws -> UnwrappedResponse {
    let token = try signer.token(text)
    if let caller, caller.isWrapping, try tokens.isText(token, of: caller) {
      guard let entry = try tokens.current(caller), let unwrapped = try content(entry)?.unwrapped else {
        throw Self.invalidToken
      }
      recordOpening(token, entry, now: now)
      return unwrapped
    }
    let (wrapped, content) = try open(token, now: now)
    guard let unwrapped = content.unwrapped else { throw Self.invalidToken }
    var batch = WriteBatch()
    batch.writes = tokens.removal(wrapped.entry, isOpened: true)
    guard try tokens.commit(batch, ifUnchanged: [wrapped]) else { throw Self.invalidToken }
    recordOpening(token, wrapped.entry, now: now)
    return unwrapped
  }

  private func recordOpening(_ token: String, _ entry: TokenEntry, now: Timestamp) {
    opened.withLock { $0.record(token, now: now, end: entry.creationTime + entry.creationTTL) }
  }

  /// The error for a token that cannot be looked up. If its response was opened, `data` says when.
  package func lookupError(_ text: String, now: Timestamp) -> EngineError {
    guard let token = try? signer.token(text), let time = opened.withLock({ $0.time(token, now: now) }) else {
      return Self.invalidToken
    }
    var error = Self.invalidToken
    error.data = JSONText(["opened_time": .string(time.rfc3339)] as JSONObject)
    return error
  }

  /// The `data` of a lookup: information about a wrapped response that does not use up the token.
  package func lookup(_ text: String, now: Timestamp) throws -> JSONObject {
    guard let entry = try tokens.lookup(try signer.token(text), now: now), entry.isWrapping else {
      throw Self.invalidToken
    }
    var response: JSONObject = [
      "creation_path": .string(entry.path), "creation_time": .string(entry.creationTime.rfc3339),
      "creation_ttl": .int(entry.creationTTL.seconds),
    ]
    if let creator = try member("created_by", of: "wrapinfo", in: entry)?.stringValue {
      response["created_by"] = .string(creator)
    }
    return response
  }

  /// Moves the response to a new token with `ttl`, or with the original TTL if `ttl` is nil. Revokes the old token.
  package func rewrap(_ text: String, ttl: TimeSpan?, asJWT: Bool, now: Timestamp) throws -> WrapInfo {
    if try tokens.lookup(text, now: now)?.purpose == .approval {
      throw EngineError.invalid("a request that needs approval cannot be rewrapped")
    }
    let (wrapped, content) = try open(try signer.token(text), now: now)
    // A policy may have limited the first TTL.
    let ttl = min(ttl ?? wrapped.entry.creationTTL, wrapped.entry.creationTTL)
    let place = Place(namespaceID: wrapped.entry.namespaceID, cubbyholeMounts: wrapped.entry.cubbyholeMounts)
    return try wrap(
      content, in: place, path: wrapped.entry.path, ttl: ttl, asJWT: asJWT, wrappedAccessor: "", now: now,
      replacing: wrapped)
  }

  // MARK: The cubbyhole

  private struct Content {
    /// The envelope, or, if there is a content type, a body in base64.
    var response: String
    var contentType: String?
    var status: Int
    var creator = ""

    init(response: String, contentType: String?, status: Int) {
      self.response = response
      self.contentType = contentType
      self.status = status
    }

    init(_ unwrapped: UnwrappedResponse) {
      response =
        unwrapped.contentType == nil ? JSONText(trusted: unwrapped.body).string : Base64.encode(unwrapped.body)
      contentType = unwrapped.contentType
      status = unwrapped.status
    }

    /// Nil if the stored data is damaged.
    var unwrapped: UnwrappedResponse? {
      let body = contentType == nil ? Array(response.utf8) : try? Base64.decode(response)
      return body.map { UnwrappedResponse(body: $0, contentType: contentType, status: status) }
    }
  }

  private func open(_ text: String, now: Timestamp) throws -> (CachedToken, Content) {
    guard let entry = try tokens.lookup(text, now: now), entry.isWrapping, let wrapped = try tokens.load(entry.key),
      wrapped.entry.numberOfUses > 0, let content = try content(wrapped.entry)
    else { throw Self.invalidToken }
    return (wrapped, content)
  }

  private func content(_ entry: TokenEntry) throws -> Content? {
    guard let response = try member("response", of: "response", in: entry)?.stringValue else { return nil }
    let status = try member("status", of: "wrapinfo", in: entry)?.int64Value ?? 200
    let contentType = try member("content_type", of: "wrapinfo", in: entry)?.stringValue
    var content = Content(response: response, contentType: contentType, status: Int(status))
    content.creator = try member("created_by", of: "wrapinfo", in: entry)?.stringValue ?? ""
    return content
  }

  private func member(_ name: String, of key: String, in entry: TokenEntry) throws -> JSONValue? {
    guard let folder = tokens.cubbyholes(of: entry).first, let stored = try store.get(folder + key) else {
      return nil
    }
    return try JSONText(trusted: stored.bytes).parsed()[name]
  }

  private func wrap(
    _ content: Content, in place: Place, path: String, ttl: TimeSpan, asJWT: Bool, wrappedAccessor: String,
    now: Timestamp, replacing old: CachedToken?
  ) throws -> WrapInfo {
    var draft = TokenEntry(
      .server, in: place.namespaceID, type: .service, path: path, policies: [TokenEntry.wrappingPolicy], now: now)
    draft.cubbyholeMounts = place.cubbyholeMounts
    draft.ttl = ttl
    draft.creationTTL = ttl
    draft.explicitMaxTTL = ttl
    draft.expireTime = now + ttl
    draft.numberOfUses = 1
    draft.grantedUses = 1
    let (entry, text) = try tokens.store(draft, now: now) { entry in
      if let old, try tokens.load(old.entry.key)?.index != old.index { throw Self.invalidToken }
      let response = JSONText(JSONObject([("response", .string(content.response))])).bytes
      var information: JSONObject = [
        "creation_path": .string(path), "creation_time": .string(now.rfc3339), "creation_ttl": .int(ttl.nanoseconds),
        "status": .int(content.status),
      ]
      if let type = content.contentType { information["content_type"] = .string(type) }
      if !content.creator.isEmpty { information["created_by"] = .string(content.creator) }
      guard let folder = tokens.cubbyholes(of: entry).first else { throw Self.invalidToken }
      let writes: [WriteBatch.Write] = [
        .put(key: folder + "response", value: response),
        .put(key: folder + "wrapinfo", value: JSONText(information).bytes),
      ]
      return (writes + (old.map { tokens.removal($0.entry, isOpened: true) } ?? []), old.map { [$0] } ?? [])
    }
    return WrapInfo(
      token: asJWT ? try signer.sign(text, of: entry) : text, accessor: entry.accessor, ttl: ttl, creationTime: now,
      creationPath: path,
      wrappedAccessor: wrappedAccessor)
  }
}
