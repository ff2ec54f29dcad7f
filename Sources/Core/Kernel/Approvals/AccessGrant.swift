package import EngineAPI
package import JSONText
internal import Primitives
package import Tokens

/// A grant of temporary access that has not ended. Its token is stored in the person's own namespace, which can be an
/// ancestor of the namespace that granted the access.
package struct AccessGrant {
  fileprivate static let folder: String = "sys/access/request/"

  package let token: TokenEntry

  private var role: String { String(token.path.split(separator: "/").last ?? "") }
  /// The API path at which the temporary access was requested, relative to the namespace that granted it.
  package var path: String { Self.folder + role }

  package var description: JSONValue {
    [
      "role": .string(role), "display_name": .string(token.displayName), "entity_id": .string(token.entityID),
      "policies": .strings(token.accessBelow?.policies ?? token.policies),
      "expire_time": .string(token.expireTime?.rfc3339 ?? ""), "collected": true,
    ]
  }
}

extension Call {
  package func end(_ grant: AccessGrant) throws { try revoke(grant.token) }
  package func revoke(_ token: TokenEntry) throws { try active.state.tokens.revoke(token) }

  /// Approved temporary access whose token has not been created yet. Revoking `pending` prevents that.
  package func uncollectedAccess() throws -> [(id: String, pending: TokenEntry, description: JSONValue)] {
    let store = ApprovalStore(state: try active.state, namespace: try namespace)
    return try store.approvedAccess(now: now).compactMap { request in
      guard let access = request.access, let pending = try store.token(accessor: request.accessor, now: now) else {
        return nil
      }
      let description: JSONValue = [
        "role": .string(access.role), "display_name": .string(request.requester.displayName),
        "entity_id": .string(request.requester.entityID), "policies": .strings(access.policies),
        "expire_time": .string(request.expires.rfc3339), "collected": false,
      ]
      return (request.id, pending, description)
    }
  }

  /// Returns the active grants of temporary access that the request's namespace has issued.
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
