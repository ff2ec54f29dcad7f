internal import Primitives

/// What another system has made of a request for a change. Reasons never contain a credential.
package enum ChangeResult: Sendable, Equatable {
  case accepted
  case refused(String)
  case notFound(String)
  /// Nothing has changed, and a later attempt may succeed.
  case unavailable(String)
  /// It may have taken effect, or still do so.
  case unknown(String)

  /// - Parameter verification: of the revoked value, afterwards.
  package func confirmsRevocation(_ verification: Verification) -> Bool {
    // "Not found" follows a revocation whose answer was lost, but also one with a wrong address.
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

/// The result of using a credential.
package enum Verification: Sendable, Equatable {
  case works
  case wrong(String)
  /// The other system does not say whether the credential is wrong, or the account may not log in from here.
  case denied(String)
  case untried(String)

  /// Not even later, as for a value that is not known.
  case impossible

  package var reason: String {
    switch self {
    case .works: ""
    case .impossible: "it cannot be tried"
    case .wrong(let text), .denied(let text), .untried(let text): text
    }
  }

  package var isWrong: Bool { if case .wrong = self { true } else { false } }
  var isRefusal: Bool { if case .denied = self { true } else { isWrong } }
}
