internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import SecretMemory

private enum Fields {
  static let password = Field.string(
    "otp", "A one-time pad for the token. The server generates one by default.", secret: true)
  static let pgpKey = Field.string(
    "pgp_key", "A PGP public key in base64 that encrypts the token, instead of a one-time pad.")
  static let key = Field.string("key", "A share of the unseal or recovery key, in hexadecimal or base64.", secret: true)
  static let nonce = Field.string("nonce", "The nonce of the attempt.")
  static let encodedToken = Field.string(
    "encoded_token", "The encoded token from the response to the last share.", secret: true)
}

extension SystemEngine {
  static let rootGenerationRoutes: [Route<SystemEngine>] = [
    rootGenerationRoute("generate-root", otherNames: ["generate-root/attempt"]),
    rootGenerationRoute("generate-root/attempt") { try $1.withFactors(["generate-root"]) },
    Route(
      "generate-root/update", traits: [.unauthenticated, .beforeUnseal],
      fields: [Fields.key.description, Fields.nonce.description],
      summary: "Submit one share to generate a root token", [.update: { try submitRootGenerationShare($1) }]),
    Route(
      "decode-token", traits: [.unauthenticated],
      fields: [Fields.encodedToken.description, Fields.password.description],
      summary: "Decode a root token with its one-time pad", [.update: { try decodeToken($1) }]),
  ]

  private static func rootGenerationRoute(
    _ pattern: RoutePattern, otherNames: [RoutePattern] = [], otherPaths: Route<SystemEngine>.OtherPaths? = nil
  ) -> Route<SystemEngine> {
    Route(
      pattern, otherNames: otherNames, traits: [.rootGenerationAttempt, .sudo, .beforeUnseal, .errorsWithoutMessage],
      fields: [Fields.password.description, Fields.pgpKey.description],
      summary: "Start and cancel the generation of a root token, or read its status", otherPaths: otherPaths,
      [
        .read: { try rootGeneration($1) }, .update: { try beginRootGeneration($1) },
        .delete: { try cancelRootGeneration($1) },
      ])
  }

  private static func requireInitialized(_ call: Call) throws {
    guard try call.session.node.isInitialized else { throw EngineError.invalid("server is not yet initialized") }
  }

  private static func rootGeneration(_ call: Call) throws -> Reply {
    try requireInitialized(call)
    let (session, state) = try call.active
    return statusReply(try session.node.rootToken.status(state), showsLength: true)
  }

  private static func beginRootGeneration(_ call: Call) throws -> Reply {
    try requireInitialized(call)
    let (session, state) = try call.active
    let password = try call[Fields.password] ?? ""
    let pgpKey = try call[Fields.pgpKey] ?? ""
    if !pgpKey.isEmpty && !password.isEmpty {
      throw EngineError.invalid("only one of \"otp\" and \"pgp_key\" must be specified")
    }
    let status = try session.node.rootToken.begin(
      state, password: password.isEmpty ? nil : password, pgpKey: pgpKey.isEmpty ? nil : pgpKey)
    return statusReply(status, showsLength: true)
  }

  private static func cancelRootGeneration(_ call: Call) throws -> Reply {
    try requireInitialized(call)
    try call.active.session.node.rootToken.cancel()
    return .none
  }

  private static func submitRootGenerationShare(_ call: Call) throws -> Reply {
    let (share, nonce) = try submittedShare(call)
    try requireInitialized(call)
    let (session, state) = try call.active
    try checkNonce(nonce, session, state)
    return statusReply(
      try session.node.rootToken.submit(state, share: share, nonce: nonce), showsLength: false)
  }

  /// The usual error for a wrong nonce contains the correct one. Callers who cannot read the status of the attempt get
  /// an error without it.
  private static func checkNonce(_ nonce: String, _ session: Session, _ state: ActiveState) throws {
    if state.rootGeneration.isOpen || session.inbound.unauthenticatedTraits.contains(.rootGenerationAttempt) { return }
    let status = try session.node.rootToken.status(state)
    guard status.isStarted, !constantTimeEqual(nonce, status.nonce) else { return }
    throw EngineError.invalid("incorrect nonce supplied")
  }

  /// The key share and the nonce in a request.
  static func submittedShare(_ call: Call) throws -> (share: SecretBytes, nonce: String) {
    guard let text = try call[Fields.key], !text.isEmpty else {
      throw EngineError.invalid("'key' must be specified in request body as JSON")
    }
    guard let share = KeyShare.read(text) else {
      throw EngineError.invalid("'key' must be a valid hex or base64 string")
    }
    return (share, try call[Fields.nonce] ?? "")
  }

  private static func statusReply(_ status: RootGenerationStatus, showsLength: Bool) -> Reply {
    let token = JSONValue.string(status.encodedToken ?? "")
    let body: JSONObject = [
      "nonce": .string(status.nonce), "started": .bool(status.isStarted), "progress": .int(status.progress),
      "required": .int(status.required), "complete": .bool(status.encodedToken != nil), "encoded_token": token,
      "encoded_root_token": token, "pgp_fingerprint": .string(status.pgpFingerprint),
      "otp": .string(status.oneTimePassword),
      "otp_length": .int(showsLength ? RootGeneration.passwordLength : 0),
    ]
    return Reply(.plain(JSONText(body)))
  }

  private static func decodeToken(_ call: Call) throws -> Reply {
    guard let encoded = try call[Fields.encodedToken], !encoded.isEmpty else {
      throw EngineError.invalid("missing encoded_token")
    }
    guard let password = try call[Fields.password], !password.isEmpty else { throw EngineError.invalid("missing otp") }
    return .data(["token": .string(try PaddedToken.decode(encoded, pad: password))])
  }
}
