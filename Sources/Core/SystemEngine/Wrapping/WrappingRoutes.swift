internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

extension SystemEngine {
  /// `sys/wrapping/…`: stored responses, which a client reads with their wrapping token.
  static var wrappingRoutes: [Route<SystemEngine>] {
    [
      Route(
        "wrapping/wrap", traits: [.freeFields, .nonBlocking, .everyNamespace, .changesData, .storesBody],
        summary: "Wrap the data in the request",
        help: "The request must set a TTL for wrapping. The response contains a wrapping token for the request's body.",
        [.update: { engine, call in try engine.wrap(call) }]),
      Route(
        "wrapping/unwrap", traits: [.wrappingToken, .nonBlocking, .everyNamespace, .followsToken, .changesData],
        fields: [wrappedToken.description],
        summary: "Return a wrapped response, once", help: "The wrapping token can also be the request's own token.",
        [.update: { engine, call in try engine.unwrap(call) }]),
      Route(
        "wrapping/lookup",
        traits: [.unauthenticated, .nonBlocking, .everyNamespace, .followsToken, .keepsConfiguration],
        fields: [wrappedToken.description],
        summary: "The origin and the TTL of a wrapped response",
        help: """
          The wrapping token remains valid. If the response was already opened, the error says when. That is in \
          `data.opened_time`, until the token would have expired or the server restarts. `created_by` has the \
          sender's name as a person, or the display name of a token without an entity.
          """,
        [
          .read: { engine, call in try engine.lookupWrapped(call) },
          .update: { engine, call in try engine.lookupWrapped(call) },
        ]
      ),
      Route(
        "wrapping/rewrap", traits: [.wrappingToken, .nonBlocking, .everyNamespace, .followsToken, .changesData],
        fields: [wrappedToken.description],
        summary: "Move a wrapped response to a new token", help: "The old token becomes invalid.",
        [.update: { engine, call in try engine.rewrap(call) }]),
      Route(
        "wrapping/pubkey", traits: [.unauthenticated, .everyNamespace],
        summary: "The public key of wrapping tokens in JWT format",
        help: "The response contains the coordinates of the point as decimal numbers.",
        [.read: { engine, call in try engine.wrappingKey(call) }]),
    ]
  }

  private static let wrappedToken = Field.string("token", "The wrapping token.", secret: true)

  private func wrap(_ call: Call) throws -> Reply {
    guard call.wrapTTL != nil else { throw EngineError.invalid("endpoint requires response wrapping to be used") }
    return .data(call.fields)
  }

  private func unwrap(_ call: Call) throws -> Reply {
    let session = try call.session
    if let reply = try session.performPendingRequest(Self.wrappingToken(call)) { return reply }
    return try call.wrapping.unwrap(try Self.wrappingToken(call), caller: session.token, now: call.now).reply
  }

  private func lookupWrapped(_ call: Call) throws -> Reply {
    let session = try call.session
    do {
      let token = try call.wrapping.admit(
        field: call.fields["token"], callerToken: session.inbound.token, now: call.now)
      var data = try call.wrapping.lookup(token, now: call.now)
      // Any tenant can wrap a response at the same `creation_path`.
      if try !call.namespace.id.isRoot { data["namespace_path"] = try call.namespace.path.shown }
      return .data(data)
    } catch let error as EngineError where error == Wrapping.invalidToken {
      throw try call.wrapping.lookupError(try Self.wrappingToken(call), now: call.now)
    }
  }

  private func rewrap(_ call: Call) throws -> Reply {
    let session = try call.session
    let moved = try call.wrapping.rewrap(
      try Self.wrappingToken(call), ttl: call.wrapTTL, asJWT: session.inbound.wrapsAsJWT, now: call.now)
    var reply = Reply(.plain(moved.envelope))
    reply.isWrapped = true
    return reply
  }

  private func wrappingKey(_ call: Call) throws -> Reply {
    let key = try call.wrapping.publicKey()
    return .data([
      "jwt_curve": .string(WrappingPublicKey.curve), "jwt_x": .string(key.x), "jwt_y": .string(key.y),
    ])
  }

  private static func wrappingToken(_ call: Call) throws -> String {
    guard let text = try call[wrappedToken], !text.isEmpty else { return try call.session.inbound.token }
    return text
  }
}
