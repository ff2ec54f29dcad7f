package import EngineAPI
package import HTTPClientAPI
internal import Primitives
package import Rotations

/// Why another system did not create, change or delete an account. Messages never contain a password.
package struct AccountError: AccountFailure, Equatable {
  /// What the failed operation has changed in the other system.
  package enum Effect: Sendable {
    case none
    /// Some of its steps have succeeded.
    case partial
    /// There was no response, so it may still take effect.
    case unknown

    /// The effect of a request that failed with this HTTP status. A server that ran into a time limit, or that a proxy
    /// gave up, may still complete the request.
    package init(ofFailure status: Int) { self = [500, 502, 504].contains(status) ? .unknown : .none }
  }

  package let message: String
  package var effect: Effect
  /// The system is unreachable or refuses the engine's own login. A retry may succeed.
  package var isUnavailable: Bool
  /// The new account exists already. Its name can come from the client's, so that says nothing about the role.
  package var isNameTaken: Bool

  package init(_ message: String, effect: Effect = .none, isUnavailable: Bool = false, isNameTaken: Bool = false) {
    self.message = message
    self.effect = effect
    self.isUnavailable = isUnavailable
    self.isNameTaken = isNameTaken
  }

  package init(_ error: HTTPClientError, _ message: String) {
    self.init(message, effect: error.mayHaveArrived ? .unknown : .none, isUnavailable: true)
  }

  package var result: ChangeResult {
    effect != .none ? .unknown(message) : isUnavailable ? .unavailable(message) : .refused(message)
  }

  /// The error response to a request.
  package var response: EngineError {
    (isUnavailable ? EngineError.list(status: 500, [message]) : .invalid(message)).beyondClient(!isNameTaken)
  }
}

/// What `AccountCreations` needs of an error. See `AccountError`, which most engines use.
package protocol AccountFailure: Error {
  var message: String { get }
  var effect: AccountError.Effect { get }
  var isUnavailable: Bool { get }
  var response: EngineError { get }
  /// The error for a lease that could not be renewed or revoked. The kernel retries without limit after status 503.
  var leaseFailure: EngineError { get }
}

extension AccountFailure {
  package var leaseFailure: EngineError { EngineError(status: isUnavailable ? 503 : 400, messages: [message]) }
}
