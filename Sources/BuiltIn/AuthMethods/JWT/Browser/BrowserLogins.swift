internal import Primitives

/// The logins in browsers that are not complete yet, by their `state`. They exist only in memory: after a restart,
/// users begin again.
struct BrowserLogins: Sendable {
  static let lifetime = TimeSpan.minutes(10)
  static let maxCount = 10_000
  /// Everybody can post a form with a token, which waits here for its client.
  static let maxForms = 100

  private var logins: StringMap<PendingBrowserLogin> = [:]
  private var expirations = ExpiryQueue()
  /// The states of the latest logins that got a form, the oldest first.
  private var forms: [String] = []

  var count: Int { logins.count }

  /// Everybody can begin a login. If there are too many, the oldest one ends, so that new ones stay possible.
  mutating func begin(_ state: String, _ login: PendingBrowserLogin, lifetime: TimeSpan = lifetime, now: Timestamp) {
    for old in expirations.takeDue(now, limit: 1000) { logins[old] = nil }
    if logins.count >= Self.maxCount {
      for oldest in expirations.takeDue(Timestamp(nanoseconds: .max), limit: 1) { logins[oldest] = nil }
    }
    logins[state] = login
    expirations.schedule(state, at: now + lifetime)
  }

  func login(_ state: String, now: Timestamp) -> PendingBrowserLogin? {
    guard let end = expirations.time(of: state), now < end else { return nil }
    return logins[state]
  }

  /// Replaces a login that still exists.
  mutating func update(_ state: String, _ login: PendingBrowserLogin) {
    if logins[state] != nil { logins[state] = login }
  }

  /// Keeps a provider's form. Clients fetch it within seconds, so the login with the oldest one ends if there are many.
  mutating func keep(_ form: PendingBrowserLogin.FormResponse, for state: String, now: Timestamp) {
    logins[state]?.mode = .client(form)
    forms = forms.filter { logins[$0] != nil } + [state]
    if forms.count > Self.maxForms { _ = take(forms.removeFirst(), now: now) }
  }

  /// Removes a login and returns it. No state works twice.
  mutating func take(_ state: String, now: Timestamp) -> PendingBrowserLogin? {
    let login = login(state, now: now)
    logins[state] = nil
    expirations.cancel(state)
    return login
  }
}
