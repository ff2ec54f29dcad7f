package import JSONText
internal import Primitives

/// An error that the client sees: a status and messages. Any other error becomes "internal error" in the response.
package struct EngineError: Error, Sendable, Equatable, CustomStringConvertible {
  package let status: Int
  /// The `errors` list of the response; may be empty.
  package let messages: [String]
  /// A `data` member beside `errors`. Few endpoints have one.
  package var data: JSONText?
  package var code: Code?
  /// The delay in seconds after which the client may retry (`Retry-After`, RFC 9110); nil for no such header.
  package var retryAfterSeconds: Int?
  package var headers: [(name: String, value: String)] = []
  /// The declared name of the one field that is wrong, for forms.
  package private(set) var field: String?
  package private(set) var kind: Kind?

  /// The cause, where clients match `messages` word for word. It never has the body of another server's response.
  package private(set) var reason: String?
  /// Why a login was refused, where the client must learn less. Only operators see it.
  package private(set) var privateReason: String?
  /// Replaces the usual JSON object with the errors, for protocols that have an error format of their own.
  package var body: Body?
  /// Whether the request was in order as far as the engine can tell, and failed at its connection to another system.
  package private(set) var isBeyondClient: Bool = false

  /// The kinds of errors that other code acts on. Messages are only for clients.
  package enum Code: Sendable, Equatable {
    /// A login with wrong credentials, for example a wrong password. It counts towards the user's lockout.
    case failedLogin
    /// A login has not ended yet, and its client asks again. It is not a refusal.
    case pendingLogin
    /// The request to renew a token lacks something, such as a client certificate. The message appears without "failed
    /// to renew entry: " before it.
    case invalidRenewalRequest
    /// A renewal has found that the secret of its lease no longer exists. The lease ends, so that its client gets another.
    case secretIsGone
    /// The mount's plugin does not run. Renewals and revocations pass this error on as it is.
    case pluginIsDown
    /// A value does not have the type of its field.
    case invalidField(reason: String)
  }

  /// Sent as `X-Coffer-Error`, so that the web UI can say in its own words what happened. It must tell no more than the
  /// messages.
  package enum Kind: String, Sendable {
    case sealed
    case invalidToken = "invalid_token"
    /// The node has dropped the shares that were entered.
    case wrongShares = "wrong_shares"
    /// The provider's token is valid, but its claims do not match the role.
    case notAdmitted = "not_admitted"
    case versionConflict = "version_conflict"
    case wrongCiphertext = "wrong_ciphertext"
    case principalNotAllowed = "principal_not_allowed"
  }

  package struct Body: Sendable, Equatable {
    package var contentType: String
    package var bytes: [UInt8]

    package init(contentType: String, _ bytes: [UInt8]) {
      self.contentType = contentType
      self.bytes = bytes
    }
  }

  package var description: String { messages.isEmpty ? "status \(status)" : messages.joined(separator: "; ") }

  package init(status: Int, messages: [String], data: JSONText? = nil, code: Code? = nil) {
    self.status = status
    self.messages = messages
    self.data = data
    self.code = code
  }

  /// `field`, `kind` and the reasons only explain the messages, so they do not make errors differ.
  package static func == (left: EngineError, right: EngineError) -> Bool {
    guard left.status == right.status, left.messages == right.messages, left.data == right.data else { return false }
    return left.code == right.code && left.retryAfterSeconds == right.retryAfterSeconds && left.body == right.body
  }

  /// Names the field, unless the error already has one.
  package func concerning(_ name: String) -> EngineError {
    var error = self
    error.field = field ?? name
    return error
  }

  package func ofKind(_ kind: Kind) -> EngineError {
    var error = self
    error.kind = kind
    return error
  }

  package func because(_ reason: String) -> EngineError {
    var error = self
    error.reason = reason
    return error
  }

  package func privatelyBecause(_ reason: String) -> EngineError {
    var error = self
    error.privateReason = reason
    return error
  }

  package func beyondClient(_ isBeyondClient: Bool = true) -> EngineError {
    var error = self
    error.isBeyondClient = isBeyondClient
    return error
  }

  /// 400 with this message.
  package static func invalid(_ message: String) -> EngineError { EngineError(status: 400, messages: [message]) }
  /// 503 for a request that exceeds the current capacity.
  package static func busy(_ message: String, retryAfterSeconds: Int = 1) -> EngineError {
    var error = EngineError(status: 503, messages: [message])
    error.retryAfterSeconds = retryAfterSeconds
    return error
  }
  /// 503 for a request that needs another system.
  package static let tooManyWaiting = busy("too many requests are waiting for other systems; try again")
  /// 400 for a login with wrong credentials.
  package static func failedLogin(_ message: String) -> EngineError {
    EngineError(status: 400, messages: [message], code: .failedLogin)
  }
  /// 400 for a login that names a role which does not exist. Its name may be a secret in the wrong field.
  package static func unknownRole(_ message: String) -> EngineError {
    invalid(message).privatelyBecause("the role that the login asks for does not exist")
  }
  /// 404 with an empty list of errors.
  package static let notFound = EngineError(status: 404, messages: [])
  package static func notFound(_ message: String) -> EngineError { EngineError(status: 404, messages: [message]) }
  /// 403 with "permission denied".
  package static let denied = EngineError(status: 403, messages: ["permission denied"])
  package static func denied(_ message: String) -> EngineError { EngineError(status: 403, messages: [message]) }
  package static let invalidToken: EngineError = list(status: 403, ["permission denied", "invalid token"])
    .ofKind(.invalidToken)
  package static let sealed: EngineError = .init(status: 503, messages: ["Vault is sealed"]).ofKind(.sealed)
  package static let unsupportedPath = list(status: 404, ["unsupported path"])
  package static let unsupportedOperation = list(status: 405, ["unsupported operation"])

  package static func invalidField(_ reason: String) -> EngineError {
    EngineError(status: 400, messages: ["Field validation failed: " + reason], code: .invalidField(reason: reason))
  }

  /// On some routes, Vault sends only the reason of an `invalidField`.
  package var withoutFieldPrefix: EngineError {
    guard case .invalidField(let reason) = code else { return self }
    var error: EngineError = .invalid(reason)
    error.field = field
    return error
  }

  /// Vault's format for a list of errors: a count, then one line for each error.
  package static func list(status: Int, _ messages: [String]) -> EngineError {
    let head = messages.count == 1 ? "1 error occurred:" : "\(messages.count) errors occurred:"
    return EngineError(status: status, messages: [head + "\n" + messages.map { "\t* \($0)\n" }.joined() + "\n"])
  }
}
