internal import AccessPolicy
package import EngineAPI
package import JSONText
package import Primitives
package import Tokens

/// Finds out whether a token's request would be allowed, by running the pipeline's checks without the route's handler.
package struct DryRun {
  /// Why the request would be refused. Nil if it would run, or would become a pending request that waits for approval.
  package private(set) var refusal: String?
  /// Whether the policy rules for the request's path are the reason for the refusal.
  package private(set) var isByRules: Bool = false
  /// The namespace in which the request would run. It can differ from the namespace in the path, because some requests
  /// run in the namespace of the token or lease that they concern.
  package let namespace: Namespace

  /// Checks a request on behalf of `token` without performing it.
  /// - Parameter path: the request's path, relative to the namespace of `call`.
  package init(
    _ operation: Operation, _ path: String, parameters: JSONObject = [:], wrapTTL: TimeSpan? = nil,
    by token: TokenEntry,
    _ call: Call
  ) throws {
    let (session, state): (Session, ActiveState) = try call.active
    let request = InboundRequest(
      id: "", operation: operation, path: try call.namespace.path.description + path, query: parameters,
      body: JSONText(parameters).bytes, contentType: "", headers: NoHeaders(), token: "", wrapTTL: wrapTTL,
      wrapsAsJWT: false, remoteAddress: "", remotePort: 0, received: call.now, limits: .unlimited)
    let exchange = Exchange(node: session.node, state: state, request: request)
    defer { exchange.leave() }
    do { try exchange.decide(for: CachedToken(inQuestion: token)) } catch let error as EngineError {
      if case .policies = exchange.denial { isByRules = !exchange.traits.contains(.noPolicy) }
      refusal = exchange.denial?.description ?? error.messages.joined(separator: "; ")
    }
    namespace = exchange.namespace
  }
}

extension Exchange {
  fileprivate func decide(for token: CachedToken) throws {
    cachedToken = token
    try resolve()
    fields = try readFields()
    try checkNamespace()
    if isOpen, !traits.isSuperset(of: .optionalToken) { return }
    try checkUse(of: token)
    // Ignore errors other than denials. They concern the objects that the request names, not the token's rights, and
    // could reveal something about those objects.
    do { try authorise() } catch is EngineError where denial == nil {}
    if control != nil, token.entry.entityID.isEmpty { throw ApprovalNeeded.withoutEntity }
    if operation != .help, try route?.permits?(call) == false {
      throw EngineError.denied("a deny, or a condition of the route itself, refuses the token")
    }
  }
}
