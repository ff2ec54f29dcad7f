internal import AccessPolicy
internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

private enum Fields {
  static let token = Field.string("token", "The token to check.", secret: true)
  static let accessor = Field.string("accessor", "The accessor of the token to check.")
  static let policies = Field.commaStrings("policies", "The policies to check, instead of a token.")
  static let entity = Field.string("entity_id", "The entity for templates in `policies`.")
  static let operation = Field.string(
    "operation", "read, list, create, update, patch, delete or help.", required: true)
  static let path = Field.string("path", "The path of the request, without /v1/.", required: true)
  static let parameters = Field.object("parameters", "The request's body or query.")
  static let wrapTTL = Field.duration("wrap_ttl", "The TTL for response wrapping in the request.")
  static let requestID = Field.string("request_id", "The X-Vault-Request-Id of a response with status 403.")

  static let question = [operation.description, path.description, parameters.description, wrapTTL.description]
}

/// Explains why a request is allowed or denied. An explanation reveals the content of policies, so it needs `sudo` for
/// other tokens and past requests. Like with capabilities, callers can always check their own token.
extension SystemEngine {
  static let explanationRoutes: [Route<SystemEngine>] = [
    Route(
      "policies/explain/", traits: [.sudo],
      fields: [
        Fields.token.description, Fields.accessor.description, Fields.policies.description, Fields.entity.description,
      ] + Fields.question,
      summary: "Explain whether a request would be allowed, or list the recently denied requests",
      [.update: { try explain($1) }, .list: { try denials($1) }]),
    Route(
      "policies/explain/{request_id:any}", names: .lowercased, traits: [.sudo], fields: [Fields.requestID.description],
      summary: "Explain why a request was denied", [.read: { try denial($1) }]),
    Route(
      "policies/explain-self", fields: Fields.question,
      summary: "Explain whether a request of the caller would be allowed", [.update: { try explainSelf($1) }]),
  ]

  // MARK: Explain a request

  private static func explain(_ call: Call) throws -> Reply {
    let state = try call.active.state
    let namespace: Namespace = try call.namespace
    let names = try call[Fields.policies] ?? []
    let text = try call[Fields.token] ?? ""
    let accessor = try call[Fields.accessor] ?? ""
    guard [!names.isEmpty, !text.isEmpty, !accessor.isEmpty].count(where: { $0 }) == 1 else {
      throw EngineError.invalid("exactly one of \"token\", \"accessor\" and \"policies\" must be given")
    }
    if !names.isEmpty {
      let set = try namespace.policySet(
        names.map(PolicyNames.normalized), entityID: try call[Fields.entity] ?? "")
      return try answer(call, set, token: nil)
    }
    let token =
      text.isEmpty
      ? try call.tokens.entry(accessor: accessor, now: call.now) : try call.token(inQuestion: text)
    guard let token else { throw EngineError.invalid(text.isEmpty ? "invalid accessor" : "invalid token") }
    return try answer(call, policySet(of: token, state), token: token)
  }

  private static func explainSelf(_ call: Call) throws -> Reply {
    let (session, state) = try call.active
    guard let token = session.token else { throw EngineError.denied }
    return try answer(call, policySet(of: token, state), token: token)
  }

  private static func policySet(of token: TokenEntry, _ state: ActiveState) throws -> PolicySet {
    // Only a root token has the policy `root`. An entity cannot add it.
    let names = token.isRoot ? [Policy.rootName] : state.policyNames(of: token).filter { $0 != Policy.rootName }
    return try state.namespace(of: token).policySet(names, entityID: token.entityID)
  }

  private static func operation(_ call: Call) throws -> (access: AccessOperation, route: EngineAPI.Operation) {
    guard let text = try call[Fields.operation], !text.isEmpty else {
      throw EngineError.invalid("missing operation")
    }
    guard let access = AccessOperation(rawValue: text.lowercased()),
      let route = EngineAPI.Operation(rawValue: text.lowercased())
    else { throw EngineError.invalid("operation must be read, list, create, update, patch, delete or help") }
    return (access, route)
  }

  private static func answer(_ call: Call, _ set: PolicySet, token: TokenEntry?) throws -> Reply {
    let (session, state) = try call.active
    let (access, operation) = try operation(call)
    let path = String((try call[Fields.path] ?? "").drop { $0 == "/" })
    guard !path.isEmpty else { throw EngineError.invalid("missing path") }
    let rights = PathRights(
      operation, path: path, parameters: try call[Fields.parameters] ?? [:], acl: set.acl, in: session)
    let explanation = set.explain(rights.request(access, wrapTTL: try call[Fields.wrapTTL]))
    var data: JSONObject = try withHint(explanation.json, path: rights.path, set, call)
    if let token {
      data["token"] = description(of: token, state)
      if let reason = unusableReason(token, state) { deny(&data, reason) }
    }
    if rights.isOpen {
      allow(&data, "the path works without a token")
    } else if rights.isForAnyToken, data["allowed"] == false, token.map({ unusableReason($0, state) == nil }) ?? true {
      allow(&data, "any valid token may use the path")
    }
    return .data(data, warnings: warnings(rights, access))
  }

  private static func withHint(
    _ explanation: JSONObject, path: String, _ set: PolicySet, _ call: Call
  ) throws -> JSONObject {
    guard explanation["allowed"] == false,
      let hint: String = try VersionedPathHint(path, in: call.namespace)?.text(forRefusalBy: set, call)
    else { return explanation }
    var data: JSONObject = explanation
    data["hint"] = .string(hint)
    return data
  }

  private static func allow(_ data: inout JSONObject, _ reason: String) {
    data["allowed"] = true
    data["reason"] = .string(reason)
    data["missing"] = []
    data["smallest_rule"] = ""
    data["note"] = ""
  }

  private static func deny(_ data: inout JSONObject, _ reason: String) {
    data["allowed"] = false
    data["reason"] = .string(reason)
    data["smallest_rule"] = ""
    data["note"] = "no policy can change this"
  }

  /// The reason why the token is not usable, independent of policies. Nil if it is usable.
  private static func unusableReason(_ token: TokenEntry, _ state: ActiveState) -> String? {
    guard !token.entityID.isEmpty else { return nil }
    guard state.hasUsableEntity(token) else {
      return Denial.Cause.entityUnusable.description
    }
    return nil
  }

  private static func description(of token: TokenEntry, _ state: ActiveState) -> JSONValue {
    [
      "accessor": .string(token.accessor), "display_name": .string(token.displayName),
      "entity_id": .string(token.entityID), "policies": .strings(token.policies),
      "identity_policies": .strings(state.identityPolicies(of: token)),
    ]
  }

  private static func warnings(_ rights: PathRights, _ operation: AccessOperation) -> [String] {
    guard rights.isMounted else { return ["No engine is mounted at this path: an allowed request finds nothing."] }
    guard rights.hasRoute else {
      return ["The engine mounted there has no such path: an allowed request finds nothing."]
    }
    guard rights.distinguishesCreate, operation == .create || operation == .update else { return [] }
    return ["A write to this path needs \"create\" if nothing exists there yet, and \"update\" otherwise."]
  }

  // MARK: Denied requests

  private static func denials(_ call: Call) throws -> Reply {
    let denials = try call.active.state.denials.all
    let info = denials.map { denial -> (String, JSONValue) in
      (
        denial.id,
        [
          "time": .string(denial.time.rfc3339), "operation": .string(denial.operation.rawValue),
          "path": .string(denial.path), "display_name": .string(denial.displayName),
          "remote_address": .string(denial.remoteAddress), "reason": .string(denial.cause.description),
        ]
      )
    }
    return .keys(denials.map(\.id), info: JSONObject(info))
  }

  private static func denial(_ call: Call) throws -> Reply {
    let state = try call.active.state
    let namespace: Namespace = try call.namespace
    guard let denial = state.denials.denial(call.capture("request_id")) else {
      throw EngineError.notFound("no denied request with this ID is stored: it was not denied, or is too old")
    }
    var data: JSONObject = [
      "request_id": .string(denial.id), "time": .string(denial.time.rfc3339),
      "operation": .string(denial.operation.rawValue), "path": .string(denial.path),
      "remote_address": .string(denial.remoteAddress), "display_name": .string(denial.displayName),
      "accessor": .string(denial.accessor), "entity_id": .string(denial.entityID),
      "policies": .strings(denial.policies), "reason": .string(denial.cause.description),
    ]
    let hasChanged = denial.policyGeneration != namespace.policies.generation
    data["policies_changed"] = .bool(hasChanged)
    data["explanation"] = .null
    var refusal: DenialReason?
    switch denial.cause {
    case .policies(let found): refusal = found
    case .missingSudo: break
    default: return .data(data)
    }
    guard let access = AccessOperation(rawValue: denial.operation.rawValue) else { return .data(data) }
    let question = PathRights(denial.operation, path: denial.path, in: try call.session).request(
      access, wrapTTL: denial.wrapTTL)
    let set = try namespace.policySet(denial.policies.filter { $0 != Policy.rootName }, entityID: denial.entityID)
    // The denial does not store the parameters of the request, so reuse the recorded refusal. After a change of
    // policies, it may be outdated.
    let explanation: JSONObject = set.explain(question, refusal: hasChanged ? nil : refusal).json
    data["explanation"] = .object(try withHint(explanation, path: question.path, set, call))
    return .data(data)
  }
}
