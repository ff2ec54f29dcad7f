internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Leases
internal import Primitives
internal import Tokens

private enum Fields {
  static let accessor: Field<String> = Field.string(
    "accessor", "The accessor of a token of the root namespace.", required: true)
}

/// What the revocation of a token would end with it. Children and leases can be in any namespace, so only the root
/// namespace has this route.
extension SystemEngine {
  private static let maxDependents: Int = 100

  static let tokenDependentRoutes: [Route<SystemEngine>] = [
    Route(
      "token-dependents", traits: [.sudo, .keepsConfiguration], fields: [Fields.accessor.description],
      summary: "List the child tokens and leases that would be revoked with a token",
      help: """
        `token` describes the token, and is null if no valid token has this accessor. `children` and `leases` have up \
        to \(maxDependents) entries each, from all namespaces, and `truncated` is true if there are more. Batch tokens \
        end with their parent, too, but are not stored and so cannot be listed.
        """,
      [.update: { try dependents($1) }])
  ]

  private static func dependents(_ call: Call) throws -> Reply {
    guard let token = try call.tokens.entry(accessor: try call[Fields.accessor] ?? "", now: call.now) else {
      return .data(["token": .null, "children": [], "leases": [], "truncated": false])
    }
    var children: [JSONValue] = []
    try call.forEachAuditedToken { entry, namespace in
      guard children.count <= maxDependents, entry.parent?.accessor == token.accessor, entry.isAlive(call.now) else {
        return
      }
      children.append(summary(of: entry, in: namespace.description))
    }
    let namespaces = try call.active.state.namespaces
    let leases: [JSONValue] = try call.leases(ofAudited: token, limit: maxDependents + 1).map { lease in
      let namespace = namespaces.path(of: lease.namespace)?.description ?? ""
      return ["lease_id": .string(lease.id), "namespace_path": .string(namespace)]
    }
    return .data([
      "token": summary(of: token, in: ""), "children": .array(Array(children.prefix(maxDependents))),
      "leases": .array(Array(leases.prefix(maxDependents))),
      "truncated": .bool(max(children.count, leases.count) > maxDependents),
    ])
  }

  private static func summary(of token: TokenEntry, in namespace: String) -> JSONValue {
    [
      "accessor": .string(token.accessor), "display_name": .string(token.displayName),
      "policies": .strings(token.policies), "created": .string(token.creationTime.rfc3339),
      "namespace_path": .string(namespace),
    ]
  }
}
