internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

private enum Fields {
  static let detailed: Field<Bool> = .bool("detailed", "Return one page, with the tokens' properties in `key_info`.")
  static let page: Field<String> = .string("page", "With `detailed`: the `next` of the previous page.")
}

extension TokenEndpoints {
  private static let detailsPerPage: Int = 1000

  static let accessorListRoute: Route<TokenEndpoints> = Route(
    "accessors/", traits: .sudo, fields: [Fields.detailed.description, Fields.page.description],
    summary: "List the accessors of all tokens",
    help: "A detailed page has up to \(detailsPerPage) tokens; continue until `next` is empty. `key_info` has only "
      + "those that the caller may look up by their accessor.",
    [.list: { try listAccessors($1) }])

  private static func listAccessors(_ call: Call) throws -> Reply {
    let (session, state): (Session, ActiveState) = try call.active
    guard try call[Fields.detailed] == true else { return .keys(try call.tokens.accessors()) }
    let page = try call.tokens.unexpiredTokens(
      after: try call[Fields.page].flatMap { $0.isEmpty ? nil : $0 }, limit: detailsPerPage)
    let valid = try page.found.compactMap { try call.tokens.revalidated($0, now: call.now) }
    let details = try valid.filter { entry in
      try session.wouldAllow(
        .update, path: call.mountPoint + "lookup-accessor", parameters: ["accessor": .string(entry.accessor)])
    }.map { entry in
      var fields = entry.lookupObject(
        id: "", in: try call.namespace.path, now: call.now, identityPolicies: try state.identityPolicies(of: entry),
        externalPolicies: try state.externalPolicies(of: entry))
      fields["creator_entity_id"] = entry.creatorID.map { .string($0) } ?? JSONValue.null
      return JSONObject.Member(name: entry.accessor, value: .object(fields))
    }
    return .data([
      "keys": .strings(valid.map(\.accessor)), "key_info": .object(JSONObject(members: details)),
      "next": .string(page.next ?? ""),
    ])
  }
}
