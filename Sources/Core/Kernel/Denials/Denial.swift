package import AccessPolicy
package import EngineAPI
package import Primitives

/// A request that got the status 403, or a login that was refused with any status, with the reason for operators. It
/// contains names, but no values of the request.
package struct Denial: Sendable {
  package enum Cause: Sendable, Equatable {
    case noToken
    /// Not a token, or expired or revoked.
    case unknownToken
    /// The token is bound to other addresses.
    case wrongAddress
    /// The token's entity is disabled or deleted.
    case entityUnusable
    /// The token's namespace does not contain that of the request.
    case otherNamespace
    case policies(DenialReason)
    /// No policy can allow this operation, for example HEAD.
    case operation
    /// The policies allowed the request, but the engine denied it.
    case engine
    case login(LoginRefusal)
  }

  package let id: String
  package let time: Timestamp
  package let operation: Operation
  package let path: String
  package let remoteAddress: String
  package let cause: Cause
  /// True if the route requires `sudo`.
  package let needsSudo: Bool
  package let wrapTTL: TimeSpan?
  /// This and the next three are empty if the request had no valid token.
  package let displayName: String
  package let accessor: String
  package let entityID: String
  package let policies: [String]
  /// The generation of the policies at that time, to detect later changes.
  let policyGeneration: UInt64
  /// The path is relative to it.
  var namespaceID: NamespaceID = .root
  /// That of the request if it had no valid token.
  var tokenNamespaceID: NamespaceID = .root
  /// True if the other policies of the token's identity could only restrict it.
  var hasNamedPolicies: Bool = false

  package var login: LoginRefusal? { if case .login(let refusal) = cause { refusal } else { nil } }

  package var isCallerIdentified: Bool {
    switch cause {
    case .noToken, .unknownToken, .login: false
    default: true
    }
  }
}

extension Denial.Cause {
  package var description: String {
    switch self {
    case .noToken: "the request had no token"
    case .unknownToken: "the token is invalid: it does not exist, has expired, or was revoked"
    case .wrongAddress: "the token may not be used from that address"
    case .entityUnusable: "the token's entity is disabled or was deleted"
    case .otherNamespace: "a token works only in its own namespace and in those below it"
    case .policies(let refusal): refusal.description
    case .operation: "no policy can allow this operation"
    case .engine: "the policies allowed the request, and the engine refused it"
    case .login(let refusal): refusal.reason
    }
  }
}
