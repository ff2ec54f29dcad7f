internal import AccessPolicy
package import EngineAPI
internal import Identity
package import JSONText
internal import Primitives
internal import Tokens

/// What one caller can see of the pending requests of a namespace, and do with them. Groups decide that, so the routes
/// need no rule, which stored `default` policies would lack.
package struct ApprovalDesk {
  let call: Call
  let token: TokenEntry
  let store: ApprovalStore
  /// Whether a rule of the caller grants the route.
  private let isGranted: Bool
  /// The factors that rules add to those of an access role.
  let control: ControlGroup?
  let caller: ApprovalSigner

  /// - Throws: if the caller has no token of this namespace or an ancestor, or if a rule forbids the request.
  package init(_ call: Call) throws {
    let (session, state): (Session, ActiveState) = try call.active
    let namespace = try call.namespace
    guard let token = session.token, namespace.isWithin(token.namespaceID) else { throw Failures.denied }
    let rights = PathRights(call.operation, path: call.mountPoint + call.path, in: session)
    // These routes ask the rules themselves, and never need `sudo`.
    func decide(_ operation: AccessOperation, for holder: TokenEntry) throws -> AccessVerdict {
      try state.acl(for: holder, in: namespace).verdict(
        on: AccessRequest(
          operation, path: rights.path, parameters: call.fields, wrapTTL: call.wrapTTL, meaning: rights.meaning))
    }
    let operation: AccessOperation = call.operation == .list ? .list : .update
    isGranted = try decide(operation, for: token).isAllowed
    // The entity alone opens these routes, so a child token must not get rid of a restriction by having fewer policies.
    let holders = token.isRoot ? [] : try [token] + state.tokens.ancestors(withEntityOf: token)
    var joined: ControlGroup?
    // Whoever writes `create` for these routes means the same request.
    let operations: [AccessOperation] = operation == .update ? [.update, .create] : [operation]
    for verdict in try holders.flatMap({ holder in try operations.map { try decide($0, for: holder) } }) {
      switch verdict {
      case .open, .allowed, .routeDecides, .denied(.noRule), .denied(.missingCapability): break
      case .needsApproval(let more, _): if joined == nil { joined = more } else { joined?.join(more) }
      case .denied: throw Failures.denied
      }
    }
    control = joined
    self.call = call
    self.token = token
    store = ApprovalStore(state: state, namespace: namespace)
    caller = namespace.signer(try state.signature(of: token, now: call.now))
  }

  package static func isOpen(to call: Call) throws -> Bool {
    _ = try ApprovalDesk(call)
    return true
  }

  /// The descriptions by accessor. Nobody needs to decide about a request that its author cannot perform any more.
  package func inbox() throws -> JSONObject {
    JSONObject(
      try store.open(concerning: caller, now: call.now).filter(\.requester.isEnabled).map {
        ($0.request.accessor, .object($0.description(for: caller)))
      }
    )
  }

  package func describe(_ accessor: String) throws -> JSONObject {
    let pendingToken = try pendingToken(accessor)
    guard let tally = try store.read(pendingToken)?.tally else { throw ApprovalStore.unknown }
    let oversees = isGranted && store.namespace.overseer(of: tally.request).isWithin(token.namespaceID)
    guard token.isRoot || oversees || tally.concerns(caller) else { throw Failures.denied }
    var data = tally.description(for: caller)
    let content = try store.call(of: pendingToken) ?? PendingCall()
    data["request_data"] = .object(content.maskedFields)
    // For a lookup, the paths are the response that the requester waits for.
    data["other_paths"] = .strings(token.isRoot || tally.mayApprove(caller) ? content.otherPaths : [])
    // Approvers must know what they grant, also without the right to read policies.
    if let access = tally.request.access, token.isRoot || tally.mayApprove(caller) {
      data["policy_rules"] = .object(
        JSONObject(try access.policies.map { ($0, try store.namespace.policies.policy($0)?.ruleSummary ?? .null) }))
    }
    return data
  }

  /// - Returns: whether the request has all approvals.
  package func approve(_ accessor: String) throws -> Bool {
    try store.state.refuseUnverifiedEntity(of: token)
    return try store.change(pendingToken(accessor)) { try $0.approve(by: caller) } == .approved
  }

  package func deny(_ accessor: String, reason: String) throws {
    var signature = caller.signature
    signature.reason = try StatedReason.checked(reason)
    _ = try store.change(pendingToken(accessor)) { tally in
      try tally.deny(by: store.namespace.signer(signature))
      return true
    }
  }

  /// For the audit log, in which the accessor is hashed.
  package func auditedRequest(_ accessor: String) throws -> JSONText? {
    try store.read(pendingToken(accessor)).map { found in
      JSONText(sorting: [
        "object": "request", "requester": .string(found.tally.requester.person),
        "request_path": .string(found.tally.request.path),
      ])
    }
  }

  private func pendingToken(_ accessor: String) throws -> TokenEntry {
    guard let pendingToken = try store.token(accessor: accessor, now: call.now) else { throw ApprovalStore.unknown }
    return pendingToken
  }

}

extension ActiveState {
  func refuseUnverifiedEntity(of token: TokenEntry) throws {
    if token.entityID.isEmpty { return }
    guard try tokens.hasVerifiedEntity(token) else {
      throw EngineError.denied("permission denied: approvals need an entity from a login, not from a token role")
    }
    // Its alias may belong to another entity by now, and one person would count as two.
    if try namespace(of: token).identity.entity(ofTokens: token.entityID)?.aliases.isEmpty == true {
      throw EngineError.denied("permission denied: the entity of this token has lost its alias, so log in again")
    }
  }

  /// A token whose entity is unverified signs as nobody.
  func signature(of token: TokenEntry, now: Timestamp) throws -> ApprovalRequest.Signature {
    ApprovalRequest.Signature(
      namespace: token.namespaceID, entityID: try tokens.hasVerifiedEntity(token) ? token.entityID : "",
      displayName: token.displayName, time: now)
  }
}
