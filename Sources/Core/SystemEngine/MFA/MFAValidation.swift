internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let requestID = Field.string("mfa_request_id", "The `mfa_request_id` of the login's response.", required: true)
  /// Command-line clients send the object as a string.
  static let payload = Field<JSONObject>(
    "mfa_payload", kind: .object,
    help: "A map from method IDs to lists with one passcode, or with an empty string for methods without passcodes.",
    required: true, secret: true
  ) { (raw) throws(FieldMismatch) in
    switch raw {
    case .null: return [:]
    case .object(let object): return object
    case .string(let text):
      if let object = (try? JSONParser.parse(text))?.objectValue { return object }
      throw FieldMismatch("expected an object")
    default: throw FieldMismatch("expected an object")
    }
  }
}

extension SystemEngine {
  /// `sys/mfa/…`: the second step of a login with multi-factor authentication.
  static let mfaRoutes: [Route<SystemEngine>] = [
    Route(
      "mfa/validate", traits: [.unauthenticated, .finishesLogin],
      fields: [Fields.requestID.description, Fields.payload.description],
      summary: "Validate the second factor of a pending login",
      help: """
        The response contains the token. A login is pending for five minutes. A restart ends it. The server keeps \
        16,384 pending logins, and the newest 16 of an entity. This step checks the enforcements and the entity \
        again, and refuses a userpass user that was deleted meanwhile.
        """,
      [.update: { try validate($1) }])
  ]

  private static func validate(_ call: Call) throws -> Reply {
    let id = try call[Fields.requestID] ?? ""
    guard !id.isEmpty else { throw EngineError.invalid("missing request ID") }
    let payload = try call[Fields.payload] ?? [:]
    return Reply(.resumed(try call.namespace.secondFactors.validate(id, payload: payload, call)))
  }
}
