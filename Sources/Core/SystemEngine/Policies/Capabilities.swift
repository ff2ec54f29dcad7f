internal import AccessPolicy
internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

private enum Fields {
  static let paths = Field.commaStrings("paths", "The paths to check.")
  static let path = Field.commaStrings("path", "The legacy name of `paths`.", deprecated: true).olderName(of: "paths")
  static let token = Field.string("token", "The token to check.", secret: true)
  static let namespace = Field.string("namespace", "Ignored: paths are relative to the namespace of the request.")
  static let accessor = Field.string("accessor", "The accessor of the token to check.")
}

extension SystemEngine {
  static let capabilityRoutes: [Route<SystemEngine>] = [
    Route(
      "capabilities", traits: [.dataAtTop, .keepsConfiguration],
      fields: [Fields.token.description, Fields.paths.description, Fields.path.description],
      summary: "The capabilities of a token on paths", [.update: { try capabilitiesOfToken($1) }]),
    Route(
      "capabilities-accessor", traits: [.dataAtTop, .keepsConfiguration],
      fields: [Fields.accessor.description, Fields.paths.description, Fields.path.description],
      summary: "The capabilities of the token with that accessor", [.update: { try capabilitiesOfAccessor($1) }]),
    Route(
      "capabilities-self", traits: [.dataAtTop, .keepsConfiguration],
      fields: [
        Fields.token.description, Fields.paths.description, Fields.path.description, Fields.namespace.description,
      ],
      summary: "The capabilities of the caller on paths", [.update: { try capabilitiesOfCaller($1) }]),
  ]

  private static func capabilitiesOfToken(_ call: Call) throws -> Reply {
    guard let text = try call[Fields.token], !text.isEmpty else {
      throw EngineError.list(status: 400, ["no token found"])
    }
    let paths = try paths(call)
    guard let token = try call.token(inQuestion: text) else {
      throw EngineError.list(status: 400, ["invalid token"])
    }
    return try capabilities(token, paths, call)
  }

  private static func capabilitiesOfAccessor(_ call: Call) throws -> Reply {
    guard let accessor = try call[Fields.accessor], !accessor.isEmpty else {
      throw EngineError.invalid("missing accessor")
    }
    guard let token = try call.tokens.entry(accessor: accessor, now: call.now) else {
      throw EngineError.list(status: 400, ["invalid accessor"])
    }
    return try capabilities(token, try paths(call), call)
  }

  private static func capabilitiesOfCaller(_ call: Call) throws -> Reply {
    guard let token = try call.session.token else { throw EngineError.denied }
    return try capabilities(token, try paths(call), call)
  }

  private static func paths(_ call: Call) throws -> [String] {
    var paths = try call[Fields.paths] ?? []
    if paths.isEmpty { paths = try call[Fields.path] ?? [] }
    if call.fields["paths"] == nil && paths == [""] { paths = [] }
    guard !paths.isEmpty else { throw EngineError.invalid("paths must be supplied") }
    return paths
  }

  private static func capabilities(_ token: TokenEntry, _ paths: [String], _ call: Call) throws -> Reply {
    var result = JSONObject()
    for path in paths {
      guard !path.isEmpty else { throw EngineError.list(status: 400, ["missing path"]) }
      let destination = try call.destination(
        of: path.hasPrefix("/") ? String(path.dropFirst()) : path)
      let (session, state): (Session, ActiveState) = try destination.call.active
      let acl = token.isRoot ? nil : try state.acl(for: token, in: destination.call.namespace)
      var rights = PathRights(.read, path: destination.path, acl: acl, in: session)
      // A mount's path often ends with a slash. Elsewhere, that asks about a list.
      if path.hasSuffix("/"), !rights.meaning.slashIsOptional {
        rights = PathRights(.list, path: destination.path, acl: acl, in: session)
      }
      var names = acl?.capabilities(rights.path, meaning: rights.meaning) ?? ["root"]
      let isElsewhere = try rights.followsObject && destination.call.namespace.id != token.namespaceID
      if acl != nil, !rights.request(.read).route.isDescribedByRules || isElsewhere {
        names = try PathAction.all(at: destination.path, destination.call)
          .filter { try $0.passes(with: token, destination.call) }.map(\.name).sorted()
      }
      result[path] = .strings(names.isEmpty || !state.hasUsableEntity(token) ? ["deny"] : names)
    }
    if paths.count == 1, let only = paths.first { result["capabilities"] = result[only] }
    return .data(result)
  }
}
