package import EngineAPI
package import JSONText
internal import Primitives
package import Tokens

/// Temporary access that has not ended. Its token is stored in the namespace of the person, which can be above.
package struct AccessGrant {
  fileprivate static let folder: String = "sys/access/request/"

  package let token: TokenEntry

  private var role: String { String(token.path.split(separator: "/").last ?? "") }
  /// Of its request, in the namespace that has granted it.
  package var path: String { Self.folder + role }

  package var description: JSONValue {
    [
      "role": .string(role), "display_name": .string(token.displayName), "entity_id": .string(token.entityID),
      "policies": .strings(token.accessBelow?.policies ?? token.policies),
      "expire_time": .string(token.expireTime?.rfc3339 ?? ""),
    ]
  }
}

extension Call {
  package func end(_ grant: AccessGrant) throws { try active.state.tokens.revoke(grant.token) }

  /// Those of the request's namespace.
  package func accessGrants() throws -> [AccessGrant] {
    let own = try namespace
    let tokens = try active.state.tokens
    return try own.lineage.flatMap { home in
      let way = own.path.relative(to: home.path)?.description ?? ""
      return try tokens.accessTokens(below: way + AccessGrant.folder, in: home.id, now: now)
        .filter { $0.accessBelow?.namespace ?? home.id == own.id }.map(AccessGrant.init)
    }
  }
}
