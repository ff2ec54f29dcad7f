internal import AuditTrail
import EngineAPI
internal import Primitives
internal import SealAPI
import ServerLogging
internal import StorageAPI

/// Maps errors to responses. Clients see only errors that are meant for them. All others become "internal error" and an
/// entry in the server's log.
package enum Failures {
  /// The token is valid, but its policies do not allow the request.
  static let denied = EngineError.list(status: 403, ["permission denied"])
  static let invalidToken = EngineError.invalidToken
  static let sealed = EngineError.sealed
  static let deadlineExceeded = EngineError(
    status: 503, messages: ["the request took longer than max_request_duration allows; nothing was done"])
  static let internalError = EngineError(status: 500, messages: ["internal error"])
  /// If the audit log cannot record a request or response, the request is not done or the response not sent.
  static let auditResponse = WireResponse.errors(500, ["internal error"])

  /// - Parameter log: nil if the error is logged elsewhere.
  static func engineError(_ error: any Error, log: Logger? = nil) -> EngineError {
    switch error {
    case let error as EngineError: return error
    case let error as StoreError:
      switch error {
      case .conflict:
        return EngineError.list(status: 500, ["other requests changed the same data at the same time; try again"])
      case .full:
        log?.error("cannot write: the storage is full")
        return EngineError.list(status: 507, ["the storage is full; nothing was written"])
      case .tooLarge: return .invalid("the key or value is too large for the storage")
      case .unavailable(let text): return EngineError(status: 503, messages: [text])
      case .outcomeUnknown(let text):
        log?.error("it is unknown whether a change was stored", [("reason", text)])
        return EngineError(
          status: 503,
          messages: ["it is unknown whether this change was stored: read the data before you repeat the request"])
      case .damaged(let text):
        log?.error("stored data is damaged", [("details", text)])
        return internalError
      }
    case let error as SealError:
      log?.error("the seal failed", [("error", "\(error)")])
      return EngineError(status: 503, messages: ["the seal failed: \(error)"])
    default:
      log?.error("a request failed", [("error", "\(type(of: error))")])
      return internalError
    }
  }

  static func response(to error: any Error, log: Logger) -> WireResponse {
    let error = engineError(error, log: log)
    var response = WireResponse.errors(error.status, error.messages, data: error.data, reason: error.reason)
    if let body = error.body {
      response.contentType = body.contentType
      response.body = .bytes(body.bytes)
    }
    response.headers += error.headers
    if let seconds = error.retryAfterSeconds { response.headers.append(("Retry-After", String(seconds))) }
    if let field = error.field { response.headers.append(("X-Coffer-Field", field)) }
    if let kind = error.kind { response.headers.append(("X-Coffer-Error", kind.rawValue)) }
    return response
  }

  static func isInvalidRequest(_ error: any Error) -> Bool { (error as? EngineError)?.status == 400 }
  /// The audit log contains this text for invalid requests.
  static let invalidRequest = EngineError.list(status: 400, ["invalid request"]).messages[0]

  /// The text for the audit log. It contains no values of secrets.
  static func message(_ error: any Error) -> String {
    (error as? EngineError)?.messages.joined(separator: "; ") ?? "internal error"
  }
}
