internal import AccessPolicy
package import EngineAPI
package import JSONText
package import Primitives
internal import Tokens

/// Requests for the policies of an access role.
extension ApprovalDesk {
  /// The terms of the roles that the caller may request, by name.
  package func accessRoles() throws -> JSONObject {
    var found: [(String, JSONValue)] = []
    for name in try store.namespace.accessRoles.names() {
      guard let role = try requestableRole(name) else { continue }
      var terms = role.responseFields
      terms["requester_groups"] = .none
      terms["max_ttl"] = role.longestTTL.shown
      found.append((name, .object(terms)))
    }
    return JSONObject(found)
  }

  /// Runs twice, with the same checks: first it makes the request pending, and at the unwrapping it creates the token.
  /// - Parameter ttl: zero for that of the role.
  package func requestAccess(_ name: String, reason: String, ttl: TimeSpan) throws -> Reply {
    let role = try requiredRole(name)
    guard token.type == .service, token.grantedUses == 0, token.purpose == nil else {
      throw EngineError.invalid("this token cannot have children, so it cannot request access")
    }
    let reason = try StatedReason.checked(reason)
    if reason.isEmpty { throw EngineError.invalid("missing reason").concerning("reason") }
    let session = try call.session
    let longest = min(role.longestTTL, session.node.settings.maxLeaseTTL)
    guard ttl >= .zero, ttl <= longest else {
      throw EngineError.invalid("ttl must be at most \(longest.goDescription)").concerning("ttl")
    }
    let factors: [ApprovalRequest.Factor] =
      try [store.namespace.factor(name, groups: role.approverGroups, approvals: Int(role.approvals))]
      + store.namespace.factors(of: control)
    guard let approved = session.approved else {
      let access = ApprovalRequest.Access(
        role: name, policies: role.policies, ttl: ttl == .zero ? min(role.ttl, longest) : ttl)
      throw ApprovalNeeded(factors: factors, ttl: control?.ttl, access: access, reason: reason)
    }
    guard let access = approved.request.access, access.ttl <= longest,
      StringSet(access.policies) == StringSet(role.policies)
    else { throw EngineError.outdatedApproval("the role has changed") }
    try store.spend(approved.token, meeting: factors)
    return try issue(access, approvalID: approved.request.id)
  }

  package func mayRequest(_ name: String) throws -> Bool {
    _ = try requiredRole(name)
    return true
  }

  private func requiredRole(_ name: String) throws -> AccessRole {
    try store.state.refuseUnverifiedEntity(of: token)
    guard let role = try requestableRole(name) else {
      throw EngineError.denied("permission denied: there is no such access role for your groups")
    }
    return role
  }

  private func requestableRole(_ name: String) throws -> AccessRole? {
    guard let role = try store.namespace.accessRoles[name].get() else { return nil }
    return caller.belongs(to: store.namespace.factor(name, groups: role.requesterGroups, approvals: 0)) ? role : nil
  }

  private func issue(_ access: ApprovalRequest.Access, approvalID: String) throws -> Reply {
    let state = store.state
    let way = store.namespace.path.relative(to: try state.namespace(of: token).path) ?? .root
    let issued = try state.tokens.issueAccess(
      approvalID, to: access.policies, of: store.namespace.id, parent: token,
      path: way.description + call.mountPoint + call.path, keeping: state.policiesKept(forAccessOf: token),
      ttl: access.ttl, identityPolicies: state.identityPolicies(of: token), now: call.now)
    var reply = Reply(.auth(issued), warnings: issued.warnings)
    reply.wrappedAccessor = issued.entry.accessor
    return reply
  }
}
