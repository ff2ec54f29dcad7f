internal import AccessPolicy
package import EngineAPI
internal import Primitives
package import Tokens

/// The context of a call for the kernel's own engines: the node, its active state, the namespace of the request and
/// the caller's token.
package final class Session: CallOrigin {
  package let node: Node
  /// Nil while the node is sealed.
  package let state: ActiveState?
  /// Nil while the node is sealed.
  let namespace: Namespace?
  package let inbound: InboundRequest
  private let cachedToken: CachedToken?
  /// The caller's token; nil if the request has no valid token.
  package var token: TokenEntry? { cachedToken?.entry }

  /// Set while a pending request is performed.
  let approved: ApprovedRequest?
  /// For a question about policies, which has no token, and for an approved request.
  private let acl: CompiledACL?
  let loginAttempt: LoginAttempt?
  private let resets: ResetFields?

  init(
    node: Node, state: ActiveState?, namespace: Namespace?, inbound: InboundRequest, token: CachedToken?,
    acl: CompiledACL? = nil, approved: ApprovedRequest? = nil, loginAttempt: LoginAttempt? = nil,
    resets: ResetFields? = nil
  ) {
    self.resets = resets
    self.loginAttempt = loginAttempt
    self.approved = approved
    self.acl = acl
    self.node = node
    self.state = state
    self.namespace = namespace
    self.inbound = inbound
    cachedToken = token
  }

  /// The same caller, for a question about its rights in another namespace.
  func moved(to other: Namespace) -> Session {
    Session(node: node, state: state, namespace: other, inbound: inbound, token: cachedToken)
  }

  package func denies(_ operation: Operation, _ path: String) throws -> Bool {
    guard let operation = AccessOperation(operation) else { return false }
    return try callersACL()?.denies(operation, path) == true
  }

  /// A route that stands in for another path must obey that path's rule on wrapping, too.
  package func grants(_ operation: Operation, _ path: String) throws -> Bool {
    guard let operation = AccessOperation(operation) else { return false }
    return try token?.isRoot == true
      || callersACL()?.verdict(on: AccessRequest(operation, path: path, wrapTTL: inbound.wrapTTL)).isAllowed == true
  }

  package func hasFactors(_ operation: Operation, _ path: String) throws -> Bool {
    guard let operation = AccessOperation(operation) else { return false }
    return try callersACL()?.hasFactors(operation, path) == true
  }

  package func noteLogin(_ change: (inout LoginNotes) -> Void) { loginAttempt?.state.withLock { change(&$0.notes) } }

  package func noteResets(of fields: [String]) throws { try resets?.note(fields) }

  /// Nil without a token.
  func callersACL() throws -> CompiledACL? {
    guard let namespace else { return nil }
    return try acl ?? token.flatMap { try state?.acl(for: $0, in: namespace) }
  }
}

extension Call {
  /// The kernel's context of this call.
  /// - Throws: "internal error" if the call was not created by the kernel, which does not happen.
  package var session: Session {
    get throws(EngineError) {
      guard let session = origin as? Session else { throw EngineError(status: 500, messages: ["internal error"]) }
      return session
    }
  }

  /// The context with the active state, which exists only while the node is unsealed.
  package var active: (session: Session, state: ActiveState) {
    get throws(EngineError) {
      let session = try session
      guard let state = session.state else { throw Failures.sealed }
      return (session, state)
    }
  }

  /// The namespace that the request addresses.
  package var namespace: Namespace {
    get throws(EngineError) {
      guard let namespace = try session.namespace else { throw Failures.sealed }
      return namespace
    }
  }
}
