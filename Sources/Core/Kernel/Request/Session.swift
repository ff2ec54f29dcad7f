package import AccessPolicy
package import EngineAPI
internal import Primitives
package import Tokens

/// The context of a call for the kernel's own engines: the node, its active state and the caller's token.
package final class Session: CallOrigin {
  package let node: Node
  /// Nil while the node is sealed.
  package let state: ActiveState?
  package let inbound: InboundRequest
  private let cachedToken: CachedToken?
  /// The caller's token; nil if the request has no valid token.
  package var token: TokenEntry? { cachedToken?.entry }

  /// For a question about policies, which has no token.
  private let acl: CompiledACL?

  package init(node: Node, state: ActiveState?, inbound: InboundRequest, token: CachedToken?, acl: CompiledACL? = nil) {
    self.acl = acl
    self.node = node
    self.state = state
    self.inbound = inbound
    cachedToken = token
  }

  package func denies(_ operation: Operation, _ path: String) throws -> Bool {
    guard let operation = AccessOperation(operation) else { return false }
    return try (acl ?? token.flatMap { try state?.acl(for: $0) })?.denies(operation, path) == true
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
      guard let state = session.state else { throw EngineError(status: 503, messages: ["Vault is sealed"]) }
      return (session, state)
    }
  }
}
