internal import Primitives

/// The result of asking another system to create, change or revoke a credential. Reasons never contain a credential.
package enum ChangeResult: Sendable, Equatable {
  case accepted
  case refused(String)
  case notFound(String)
  /// The request has changed nothing, and a later attempt may succeed.
  case unavailable(String)
  /// The result is unknown: the request may have taken effect, or may still do so.
  case unknown(String)

  /// Whether this result of a revocation request shows that the credential is really revoked.
  /// - Parameter verification: the result of trying the credential after the request.
  package func confirmsRevocation(_ verification: Verification) -> Bool {
    // "Not found" can mean that an earlier revocation succeeded and its response was lost, but also that the request
    // went to a wrong address. So the credential must also be rejected as wrong.
    if case .notFound = self {
      verification.isWrong
    } else {
      self == .accepted && (verification.isRefusal || verification == .impossible)
    }
  }

  package var reason: String {
    switch self {
    case .accepted: ""
    case .refused(let text), .notFound(let text), .unavailable(let text), .unknown(let text): text
    }
  }
}

/// The result of trying a credential, for example by a login, to see whether it works.
package enum Verification: Sendable, Equatable {
  case works
  case wrong(String)
  /// The login was refused, but the other system does not say whether the credential is wrong or the account may not
  /// log in from here.
  case denied(String)
  case untried(String)

  /// The credential cannot be tried, now or later, for example because its value is not known.
  case impossible

  package var reason: String {
    switch self {
    case .works: ""
    case .impossible: "it cannot be tried"
    case .wrong(let text), .denied(let text), .untried(let text): text
    }
  }

  package var isWrong: Bool { if case .wrong = self { true } else { false } }
  package var isRefusal: Bool { if case .denied = self { true } else { isWrong } }
}
