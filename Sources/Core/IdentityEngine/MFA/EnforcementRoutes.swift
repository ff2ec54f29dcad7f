internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import LoginMFA
internal import Primitives

extension IdentityEngine {
  static let enforcementRoutes: [Route<IdentityEngine>] = [
    Route(
      "mfa/login-enforcement/", summary: "The names of all login enforcements",
      [.list: { try listEnforcements($1) }]),
    Route(
      "mfa/login-enforcement/{name}",
      fields: [.name("The name of the login enforcement.")] + LoginEnforcement.fields,
      summary: "A rule that requires a second factor for certain logins",
      help:
        """
        It applies to logins with the listed auth methods or types, and to the listed entities and members of \
        groups. A login must satisfy each enforcement that applies, before any token is created. One without an \
        entity is refused if an enforcement covers its mount. Creating a token is no login, so the token method \
        cannot be named.
        """,
      [
        .read: { try readEnforcement($1) }, .update: { try writeEnforcement($1) },
        .delete: { _, call in
          try call.mfa.configuration.deleteEnforcement(name: call.capture("name"))
          return .none
        },
      ]),
  ]

  private static func readEnforcement(_ call: Call) throws -> Reply {
    guard let enforcement = try call.mfa.configuration.enforcement(name: call.capture("name")) else { return .none }
    return .data(try call.responses.withNamespace(enforcement.responseFields))
  }

  private static func listEnforcements(_ call: Call) throws -> Reply {
    let enforcements = try call.mfa.configuration.enforcements
    let responses = try call.responses
    return .keys(
      enforcements.map(\.name),
      info: JSONObject(enforcements.map { ($0.name, .object(responses.withNamespace($0.responseFields))) }))
  }

  private static func writeEnforcement(_ call: Call) throws -> Reply {
    let configuration = try call.mfa.configuration
    let name = call.capture("name")
    guard name.utf8.count <= 256 else { throw EngineError.invalid("a name can have at most 256 bytes") }
    let existing = configuration.enforcement(name: name)
    var rule = try existing ?? LoginEnforcement(id: call.identity.store.newID(), name: name)
    try rule.update(from: call)
    for id in rule.methodIDs where configuration.method(id: id) == nil {
      throw EngineError.invalid("one of the provided method ids doesn't exist")
    }
    try checkSubjects(of: rule, call)
    guard rule.hasSubjects else {
      throw EngineError.invalid(
        "One of auth_method_accessors, auth_method_types, identity_group_ids, identity_entity_ids must be specified")
    }
    try configuration.put(rule)
    return .none
  }

  /// Refuses unknown subjects. Otherwise, a rule with a typing error would seem to be effective.
  private static func checkSubjects(of rule: LoginEnforcement, _ call: Call) throws {
    let (store, mounts) = try call.identity
    for accessor in rule.mountAccessors where mounts.mount(accessor: accessor)?.entry.mountClass != .auth {
      throw EngineError.invalid("one of the auth method accessors provided is invalid")
    }
    for type in rule.mountTypes where !mounts.all(.auth).contains(where: { $0.entry.engineName == type }) {
      throw EngineError.invalid("one of the auth method types provided is invalid")
    }
    let types = rule.mountTypes + rule.mountAccessors.compactMap { mounts.mount(accessor: $0)?.entry.engineName }
    if types.contains("token") {
      throw EngineError.invalid("the token method has no logins, so it cannot require a second factor")
    }
    for id in rule.groupIDs where store.group(id: id) == nil {
      throw EngineError.invalid("one of the provided group ids doesn't exist")
    }
    for id in rule.entityIDs where store.entity(id: id) == nil {
      throw EngineError.invalid("one of the provided entity ids doesn't exist")
    }
  }
}
