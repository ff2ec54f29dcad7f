internal import Primitives
internal import SecretMemory

/// A login that a user has begun in the browser and that is not complete yet.
struct PendingBrowserLogin: Sendable {
  /// How the user comes back from the provider.
  enum Mode: Sendable {
    /// To the client, which passes the code on. It may first come as a form, which is kept here.
    case client(FormResponse?)
    /// To this server. The client asks for the result.
    case direct(DirectConfirmation)
    /// Not at all: this server asks the provider for the result.
    case device(code: String)
  }

  /// What a provider sent with `form_post`.
  struct FormResponse: Sendable, Equatable {
    var code = ""
    var idToken = ""
    /// Only the browser that has posted the form gets it. Whoever began the login may have sent its link to somebody
    /// else.
    var receipt: String = ""
  }

  let role: String
  /// As the provider knows it.
  let redirectURI: String
  /// In the ID token, it lets the server verify that the token belongs to this login.
  let nonce: String
  /// The secret behind the PKCE challenge (RFC 7636).
  let codeVerifier: String
  /// Known only to the client that began the login.
  let clientNonce: String
  var mode: Mode
  /// For clients that ask for the result.
  var polling: PollingSchedule?

  /// Without a nonce at the beginning, any client may complete the login.
  func isClient(nonce: String) -> Bool { clientNonce.isEmpty || constantTimeEqual(clientNonce, nonce) }
}

/// Limits how often a client asks for the result of a login.
struct PollingSchedule: Sendable, Equatable {
  let interval: TimeSpan
  private var next: Timestamp

  init(interval: TimeSpan, now: Timestamp) {
    self.interval = interval
    next = now
  }

  /// False if the client asks too early.
  mutating func take(now: Timestamp) -> Bool {
    guard next <= now else { return false }
    // Timers of clients are not exact.
    next = now + TimeSpan(nanoseconds: interval.nanoseconds / 2)
    return true
  }
}
