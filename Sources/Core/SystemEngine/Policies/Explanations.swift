internal import AccessPolicy
internal import EngineAPI
internal import IdentityTemplates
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
    "operation", "read, list, scan, create, update, patch, delete or help.", required: true)
  static let path = Field.string("path", "The path of the request, without /v1/.", required: true)
  static let parameters = Field.object("parameters", "The request's body or query.")
  static let wrapTTL = Field.duration("wrap_ttl", "The TTL for response wrapping in the request.")
  static let requestID = Field.string(
    "request_id", "The X-Vault-Request-Id of a response with status 403, or the ID of a refused login.")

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
      summary: "Explain why a request was denied",
      help: """
        Until it is sealed, the server keeps in memory the last 1,024 denied requests of known tokens, and 256 \
        others, without their values. If a policy has changed since, the explanation uses the current one, and \
        says so.

        It also keeps the last 256 refused logins, whatever their status was. Their `login` has the `status`, the \
        `reason`, the `role` if it exists, and the `subject` that the credential claims, such as a ServiceAccount. \
        Unless `subject_verified` is true, anybody can have written that name.
        """, [.read: { try denial($1) }]),
    Route(
      "policies/explain-self", traits: .keepsConfiguration, fields: Fields.question,
      summary: "Explain whether a request of the caller would be allowed", [.update: { try explainSelf($1) }]),
  ]

  // MARK: Explain a request

  private static func explain(_ call: Call) throws -> Reply {
    let namespace = try call.namespace
    let names = try call[Fields.policies] ?? []
    let text = try call[Fields.token] ?? ""
    let accessor = try call[Fields.accessor] ?? ""
    guard [!names.isEmpty, !text.isEmpty, !accessor.isEmpty].count(where: { $0 }) == 1 else {
      throw EngineError.invalid("exactly one of \"token\", \"accessor\" and \"policies\" must be given")
    }
    let destination = try call.authorisedDestination(of: askedPath(call))
    let target = try destination.call.namespace
    if !names.isEmpty {
      let subject = try call[Fields.entity].flatMap(namespace.templateSubject)
      let set = try namespace.policySet(names.map(PolicyNames.normalized), subject: subject, in: target)
      return try respond(destination.call, destination.path, set, nil)
    }
    let token =
      text.isEmpty
      ? try call.tokens.entry(accessor: accessor, now: call.now) : try call.token(inQuestion: text)
    guard let token else { throw EngineError.invalid(text.isEmpty ? "invalid accessor" : "invalid token") }
    return try respond(at: destination, token)
  }

  private static func explainSelf(_ call: Call) throws -> Reply {
    let (session, state) = try call.active
    guard let token = session.token else { throw EngineError.denied }
    let destination = try call.destination(of: askedPath(call))
    let target = try destination.call.namespace
    try state.namespaces.requireUnlocked(target.path)
    return try respond(at: destination, token)
  }

  private static func askedPath(_ call: Call) throws -> String {
    String((try call[Fields.path] ?? "").drop { $0 == "/" })
  }

  private static func operation(_ call: Call) throws -> (access: AccessOperation, route: EngineAPI.Operation) {
    guard let text = try call[Fields.operation], !text.isEmpty else {
      throw EngineError.invalid("missing operation")
    }
    guard let access = AccessOperation(rawValue: text.lowercased()),
      let route = EngineAPI.Operation(rawValue: text.lowercased())
    else { throw EngineError.invalid("operation must be read, list, scan, create, update, patch, delete or help") }
    return (access, route)
  }

  private static func respond(at destination: Call.Destination, _ token: TokenEntry) throws -> Reply {
    let asked = destination.call
    let run = try DryRun(
      operation(asked).route, destination.path, parameters: asked[Fields.parameters] ?? [:],
      wrapTTL: asked[Fields.wrapTTL], by: token, asked)
    // A lease in the parameters can be in any namespace, whose policies are not for this caller.
    let call = run.namespace.id == token.namespaceID ? try asked.moved(to: run.namespace) : asked
    return try respond(
      call, destination.path, call.active.state.policySet(for: token, in: call.namespace), (token, run))
  }

  private static func respond(
    _ call: Call, _ path: String, _ set: PolicySet, _ tried: (token: TokenEntry, run: DryRun)?
  ) throws -> Reply {
    let (session, state) = try call.active
    let (access, operation) = try operation(call)
    guard !path.isEmpty else { throw EngineError.invalid("missing path") }
    let rights = PathRights(
      operation, path: path, parameters: try call[Fields.parameters] ?? [:], acl: set.acl, in: session)
    let request = rights.request(access, wrapTTL: try call[Fields.wrapTTL])
    var data = try withHint(set.explain(request).json, path: rights.path, set, call)
    if let tried { data["token"] = try description(of: tried.token, state) }
    if rights.isForRootNamespace {
      deny(&data, "the path is only available in the root namespace")
    } else if let run = tried?.run, let refusal = run.refusal {
      if !run.isByRules || data["allowed"] == true { deny(&data, refusal) }
      if case .routeDecides = CompiledACL.root.verdict(on: request) { data["note"] = "" }
    } else {
      switch set.acl.verdict(on: request) {
      case .open: allow(&data, "the path works without a token")
      case .routeDecides where tried != nil: allow(&data, "the token meets the conditions of the route")
      case .routeDecides:
        deny(&data, "unknown: this route has conditions of its own")
        data["note"] = "ask for a token instead of policies"
      case .allowed: if data["allowed"] == false { allow(&data, "any valid token may use the path") }
      case .needsApproval, .denied: break
      }
    }
    return .data(data, warnings: warnings(rights, access))
  }

  private static func withHint(
    _ explanation: JSONObject, path: String, _ set: PolicySet, _ call: Call
  ) throws -> JSONObject {
    let isAllowed = explanation["allowed"] == true
    guard let hint = try VersionedPathHint(path, in: call.namespace)?.text(for: set, isAllowed: isAllowed, call)
    else { return explanation }
    var data = explanation
    data["hint"] = .string(hint)
    return data
  }

  private static func allow(_ data: inout JSONObject, _ reason: String) {
    data["allowed"] = true
    data["needs_approval"] = false
    data["factors"] = []
    data["reason"] = .string(reason)
    data["missing"] = []
    data["smallest_rule"] = ""
    data["note"] = ""
  }

  private static func deny(_ data: inout JSONObject, _ reason: String) {
    data["allowed"] = false
    data["needs_approval"] = false
    data["reason"] = .string(reason)
    data["smallest_rule"] = ""
    data["note"] = "no policy can change this"
  }

  private static func description(of token: TokenEntry, _ state: ActiveState) throws -> JSONValue {
    [
      "accessor": .string(token.accessor), "display_name": .string(token.displayName),
      "entity_id": .string(token.entityID), "policies": .strings(token.policies),
      "identity_policies": .strings(try state.identityPolicies(of: token)),
    ]
  }

  private static func warnings(_ rights: PathRights, _ operation: AccessOperation) -> [String] {
    guard rights.isMounted else { return ["No engine is mounted at this path: an allowed request finds nothing."] }
    guard rights.hasRoute else {
      return ["The engine mounted there has no such path: an allowed request finds nothing."]
    }
    let isWrite = operation == .create || operation == .update
    if rights.isForPlugin {
      return ["A plugin is mounted there, and was not asked whether it has this path."]
        + (isWrite ? ["The plugin decides whether a write needs \"create\" or \"update\"."] : [])
    }
    guard rights.distinguishesCreate, isWrite else { return [] }
    return ["A write to this path needs \"create\" if nothing exists there yet, and \"update\" otherwise."]
  }

  // MARK: Denied requests

  private static func denials(_ call: Call) throws -> Reply {
    let denials = try call.denials()
    let info: [(String, JSONValue)] = try denials.map { found in
      let denial: Denial = found.denial
      let fields: JSONObject = [
        "time": .string(denial.time.rfc3339), "operation": .string(denial.operation.rawValue),
        "person": .string(found.person), "path": .string(denial.path), "display_name": .string(denial.displayName),
        "remote_address": .string(denial.remoteAddress), "reason": .string(denial.cause.description),
      ]
      return (denial.id, .object(try withDetails(fields, of: found)))
    }
    return .keys(denials.map(\.denial.id), info: JSONObject(info))
  }

  private static func withDetails(_ fields: JSONObject, of found: VisibleDenial) throws -> JSONObject {
    var data = fields
    if let login = found.denial.login { data["login"] = .object(login.json) }
    let target = try found.call.namespace.path
    if target.isRoot && found.tokenNamespace.id.isRoot { return data }
    data["namespace"] = target.shown
    if found.denial.isCallerIdentified { data["token_namespace"] = found.tokenNamespace.path.shown }
    return data
  }

  private static func denial(_ asked: Call) throws -> Reply {
    guard let found = try asked.denial(asked.capture("request_id")) else {
      throw EngineError.notFound("no denied request with this ID is stored: it was not denied, or is too old")
    }
    let denial = found.denial
    let call = found.call
    var data: JSONObject = [
      "request_id": .string(denial.id), "time": .string(denial.time.rfc3339),
      "operation": .string(denial.operation.rawValue), "path": .string(denial.path),
      "remote_address": .string(denial.remoteAddress), "display_name": .string(denial.displayName),
      "accessor": .string(denial.accessor), "entity_id": .string(denial.entityID), "person": .string(found.person),
      "policies": .strings(denial.policies), "reason": .string(denial.cause.description),
    ]
    data = try withDetails(data, of: found)
    let hasChanged = try found.havePoliciesChanged
    data["policies_changed"] = .bool(hasChanged)
    data["explanation"] = .null
    guard case .policies(let refusal) = denial.cause else { return .data(data) }
    guard let access = AccessOperation(rawValue: denial.operation.rawValue) else { return .data(data) }
    let question = PathRights(denial.operation, path: denial.path, in: try call.session).request(
      access, wrapTTL: denial.wrapTTL)
    let set = try found.policySet()
    // The denial does not store the parameters of the request, so reuse the recorded refusal. After a change of
    // policies, it may be outdated.
    let explanation = set.explain(question, refusal: hasChanged ? nil : refusal).json
    data["explanation"] = .object(try withHint(explanation, path: question.path, set, call))
    return .data(data)
  }
}
