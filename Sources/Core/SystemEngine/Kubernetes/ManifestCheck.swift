internal import AccessPolicy
internal import EngineAPI
internal import Identity
internal import IdentityTemplates
internal import JSONText
internal import Kernel
internal import Primitives
internal import TokenParameters
internal import Tokens

private enum Fields {
  static let mount = Field.string("mount", "The path of the auth method, such as kubernetes.", required: true)
  static let role = Field.string("role", "The name of the role with which the ServiceAccount logs in.", required: true)
  static let account = Field.string("service_account_name", "The name of the ServiceAccount.", required: true)
  static let namespace = Field.string(
    "service_account_namespace", "The namespace of the ServiceAccount.", required: true)
  static let audiences = Field.commaStrings("audiences", "The audiences of its token, if they are known.")
  static let requests = Field<JSONValue>.any(
    "requests",
    "What the ServiceAccount will request: objects with operation (read, list or update), path, and the fields of the "
      + "secret that must exist.")

  static let all = [
    mount.description, role.description, account.description, namespace.description, audiences.description,
    requests.description,
  ]
}

/// Serves `coffer kubernetes check`, which runs in pipelines, also with unreviewed changes. So the caller's own role
/// lists the Kubernetes roles about which it may ask. The response tells neither policies nor roles nor secrets: only
/// whether a request that the caller describes will work, and what to add if not.
extension SystemEngine {
  private static let maxRequests = 1000

  static let manifestCheckRoutes: [Route<SystemEngine>] = [
    Route(
      "kubernetes/check", traits: [.noPolicy, .keepsConfiguration], outbound: [.update], fields: Fields.all,
      summary: "Check whether a ServiceAccount can log in and read its secrets",
      help: "Callers need the sudo capability on this path, or must have logged in with a role whose "
        + "kubernetes_check_roles contains the role.",
      permits: { try !askedRole($0).role.isEmpty }, [.update: { try checkManifest($1) }])
  ]

  /// - Throws: unless the caller may ask about it.
  private static func askedRole(_ call: Call) throws -> (mount: String, role: String) {
    let mountPath = (try call[Fields.mount] ?? "").split(separator: "/").joined(separator: "/")
    let role = (try call[Fields.role] ?? "").lowercased()
    guard !mountPath.isEmpty, !role.isEmpty, !role.contains("/") else {
      throw EngineError.invalid("\"mount\" and \"role\" must name an auth method and one of its roles")
    }
    guard try mayAsk(about: "\(mountPath)/\(role)", call) else {
      throw EngineError.denied(
        "this login may not ask about the role \(mountPath)/\(role): add it to kubernetes_check_roles of the role with "
          + "which you log in")
    }
    return (mountPath, role)
  }

  private static func checkManifest(_ call: Call) throws -> Reply {
    let namespace = try call.namespace
    let (mountPath, role): (String, String) = try askedRole(call)
    guard let requests = (try call[Fields.requests] ?? []).arrayValue else {
      throw EngineError.invalid("\"requests\" must be a list")
    }
    guard requests.count <= maxRequests else {
      throw EngineError.invalid("more than \(maxRequests) requests: divide them")
    }
    let questions = try requests.map { try AccessQuestion($0) }
    let mount = namespace.mounts.mount(.auth, mountPath + "/")
    guard let mount, mount.entry.type == "kubernetes" else {
      return refused("there is no auth method of the type kubernetes at \(mountPath)/")
    }
    let admission = try namespace.ask(
      .update, "auth/\(mountPath)/role/\(role)/admission",
      [
        "service_account_name": .string(try call[Fields.account] ?? ""),
        "service_account_namespace": .string(try call[Fields.namespace] ?? ""),
        "audiences": .strings(try call[Fields.audiences] ?? []),
      ], for: call)
    guard let admission else { return refused("the auth method \(mountPath)/ has no role \"\(role)\"") }
    var responses: [JSONValue] = []
    // The caller chooses the account. Its name in templates and the policies of its entity could open any path.
    if admission["admitted"] == true {
      let login = ExpectedLogin(admission, accessor: mount.entry.accessor, namespace)
      var sets: [NamespaceID: PolicySet] = [:]
      for question in questions {
        let destination = try call.destination(of: question.path)
        let target = try destination.call.namespace
        try call.active.state.namespaces.requireUnlocked(target.path)
        let set =
          try sets[target.id] ?? namespace.policySet(login.policies, subject: login.subject, in: target)
        sets[target.id] = set
        responses.append(.object(try question.respond(set, at: destination)))
      }
    }
    return .data([
      "admitted": admission["admitted"] ?? false, "objection": admission["objection"] ?? "",
      "needs_audience": admission["needs_audience"] ?? false, "requests": .array(responses),
    ])
  }

  private static func refused(_ objection: String) -> Reply {
    .data(["admitted": false, "objection": .string(objection), "requests": []])
  }

  /// Looks at the role as it is now, so that a removed entry has an effect at once.
  private static func mayAsk(about role: String, _ call: Call) throws -> Bool {
    let (session, state) = try call.active
    guard let token = session.token else { return false }
    let namespace = try call.namespace
    if token.isRoot { return true }
    let own = try state.policySet(for: token, in: namespace)
    if own.allows(AccessRequest(.update, path: call.mountPoint + call.path, needsSudo: true)) { return true }
    // A role lists Kubernetes roles of its own namespace.
    guard token.namespaceID == namespace.id, !token.loginRole.isEmpty, !token.loginRole.contains("/"),
      let mount = namespace.mounts.resolve(token.path)?.mount, mount.entry.mountClass == .auth
    else { return false }
    let fields = try namespace.ask(.read, "\(mount.entry.requestPath)role/\(token.loginRole)", for: call)
    let listed = fields?[TokenFields.checkedRoles.name]?.arrayValue ?? []
    return listed.contains { $0.stringValue.map { $0 == role } ?? false }
  }
}

/// The policies of a login that has not happened.
private struct ExpectedLogin {
  let policies: [String]
  /// For templates in policies.
  let subject: TemplateSubject

  init(_ admission: JSONObject, accessor: String, _ namespace: Namespace) {
    var metadata: StringMap<String> = [:]
    for member in admission["alias_metadata"]?.objectValue?.members ?? [] {
      metadata[member.name] = member.value.stringValue
    }
    let aliasName = admission["alias_name"]?.stringValue ?? ""
    let entity =
      aliasName.isEmpty
      ? namespace.identity.entity(mountAccessor: accessor, aliasMetadata: metadata)
      : namespace.identity.entity(mountAccessor: accessor, alias: aliasName)
    var names = admission["token_policies"]?.arrayValue?.compactMap { $0.stringValue?.lowercased() } ?? []
    if admission["token_no_default_policy"] != true { names.append("default") }
    if let entity { names += namespace.identity.policies(of: entity.id) }
    policies = StringSet(names).subtracting([""]).sorted()
    subject =
      entity.flatMap { namespace.templateSubject($0.id) }
      ?? TemplateSubject(
        entityID: "", entityName: "",
        aliases: [TemplateSubject.Alias(mountAccessor: accessor, id: "", name: aliasName, metadata: metadata)])
  }
}
