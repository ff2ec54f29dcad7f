internal import EngineAPI
internal import ManagedAccounts
internal import Primitives
internal import Rotations

/// Why a database operation failed. Messages never contain a password.
struct DatabaseError: AccountFailure, Equatable {
  let message: String
  /// The database is unreachable or does not respond. A retry may succeed.
  var isUnavailable = false
  /// The connection broke after the operation had started, so the operation may have taken effect.
  var isOutcomeUnknown = false
  /// The database rejected the operation. Nothing has changed, and a retry will fail too.
  var isRefusal = false
  /// The new user exists already. Its name can come from the client's, so that says nothing about the role.
  var isNameTaken: Bool
  /// The connection's plugin is a program, which does not run.
  var isPluginDown: Bool = false
  /// The setting of the connection that is wrong, if the database tells.
  var field: String?

  init(
    _ message: String, isUnavailable: Bool = false, isOutcomeUnknown: Bool = false, isRefusal: Bool = false,
    isNameTaken: Bool = false
  ) {
    self.message = message
    self.isUnavailable = isUnavailable
    self.isOutcomeUnknown = isOutcomeUnknown
    self.isRefusal = isRefusal
    self.isNameTaken = isNameTaken
  }

  func prefixed(_ prefix: String) -> DatabaseError {
    var error = DatabaseError(prefix + message, isUnavailable: isUnavailable, isOutcomeUnknown: isOutcomeUnknown)
    error.isRefusal = isRefusal
    return error
  }

  var result: ChangeResult {
    isOutcomeUnknown ? .unknown(message) : isRefusal ? .refused(message) : .unavailable(message)
  }

  /// The error response to a request.
  var response: EngineError { isPluginDown ? leaseFailure : .list(status: 500, [message]).beyondClient(!isNameTaken) }

  var leaseFailure: EngineError {
    EngineError(status: isUnavailable ? 503 : 400, messages: [message], code: isPluginDown ? .pluginIsDown : nil)
  }

  var effect: AccountError.Effect { isOutcomeUnknown ? .unknown : .none }
}
