internal import AccessPolicy
internal import EngineAPI
internal import Identity
internal import JSONText
internal import Primitives
internal import Tokens

/// Stops a request, and has the pipeline store it as pending. Wherever nothing catches it, the request fails.
struct ApprovalNeeded: Error {
  let factors: [ApprovalRequest.Factor]
  /// How long the request can wait; nil for as long as the settings allow.
  let ttl: TimeSpan?
  var access: ApprovalRequest.Access?
  var reason: String = ""

  static let withoutEntity: EngineError = .denied(
    "permission denied: this needs approval, which only tokens with an entity can get")
}

extension Exchange {
  /// The last step before a handler runs. It spends the approval of a request that has one.
  /// - Throws: `ApprovalNeeded` if the request has none yet.
  func requireApproval() throws {
    guard let approved else {
      if let control { throw ApprovalNeeded(factors: try namespace.factors(of: control), ttl: control.ttl) }
      return
    }
    guard namespace.id == approved.token.namespaceID, mountSnapshot?.entry.uuid == approved.call.mountID,
      path == approved.request.path, let route, "\(route.pattern)" == approved.call.route
    else { throw EngineError.outdatedApproval("the mount was replaced") }
    if operation == .update, approved.request.operation != operation.rawValue {
      throw EngineError.outdatedApproval("somebody has created the object")
    }
    guard StringSet(approved.call.otherPaths).isSuperset(of: controlledPaths) else {
      throw EngineError.outdatedApproval("the objects of the request have changed")
    }
    // The handler knows the factors of the role.
    if approved.request.access != nil { return }
    if let token { try state.refuseUnverifiedEntity(of: token) }
    try ApprovalStore(state: state, namespace: namespace).spend(approved.token, meeting: namespace.factors(of: control))
  }

  /// Stores the request instead of performing it.
  func hold(_ need: ApprovalNeeded) throws -> Outcome {
    guard let token, let route,
      let entity = try state.namespace(of: token).identity.entity(ofTokens: token.entityID)
    else {
      throw ApprovalNeeded.withoutEntity
    }
    try state.refuseUnverifiedEntity(of: token)
    guard route.traits.isDisjoint(with: [.rawBody, .wrappingToken]) else {
      throw EngineError.invalid("this needs approval, but requests with a file or a wrapping token cannot be held")
    }
    guard StatedReason.isPlainLine(path) else {
      throw EngineError.invalid("this needs approval, but approvers cannot read a path with control characters")
    }
    if isLastUse { throw EngineError.invalid("this needs approval, but the token has no use left to wait for it") }
    let content = try PendingCall(self, route: route, token: token)
    let longest = try namespace.longestWait(for: need.factors)
    var pending = ApprovalRequest(
      id: request.id, operation: operation.rawValue, path: path,
      requester: try state.signature(of: token, now: request.received),
      expires: request.received + min(need.ttl ?? longest, longest), factors: need.factors, access: need.access)
    pending.requester.reason = need.reason
    let wrapped = try ApprovalStore(state: state, namespace: namespace).add(pending, content, from: entity)
    return Self.outcome(wrapped, headers: [("X-Coffer-Approval", pending.id)])
  }

  /// The requester's token takes the place of the caller's. Its use was counted when the request became pending.
  func identification(of approved: ApprovedRequest) throws -> TokenStore.Identification {
    try state.tokens.identification(
      key: approved.call.tokenKey, reference: approved.call.tokenReference, now: request.received,
      remoteAddress: request.remoteAddress)
  }

  /// For the audit log: the approval that the request begins, names or uses. Empty for none.
  var approvalID: String {
    if let approved { return approved.request.id }
    if control != nil { return request.id }
    guard cachedToken != nil else { return "" }
    if traits.contains(.beginsApproval) { return request.id }
    guard traits.contains(.namesApproval) || traits.contains(.wrappingToken) else { return "" }
    let tokens = NamespaceTokens(state.tokens, in: namespace.id)
    let named =
      try? traits.contains(.namesApproval)
      ? tokens.entry(accessor: fields["accessor"]?.stringValue ?? "", now: request.received)
      : tokens.lookup(fields["token"]?.stringValue ?? request.token, now: request.received)
    return named?.approvalID ?? ""
  }
}
