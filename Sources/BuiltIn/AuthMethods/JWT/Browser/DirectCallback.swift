internal import EngineAPI
internal import Primitives

/// The pages of this server for roles with the callback mode `direct`.
extension JWTMethod {
  /// The provider has returned the user to this server. The page asks for the terminal's code.
  func identifyUser(
    _ state: String, _ response: PendingBrowserLogin.FormResponse, _ configuration: ActiveConfiguration, _ call: Call
  ) throws -> Reply {
    // The first request uses the provider's code up. Others, such as a reload of the page, start nothing.
    guard var (login, confirmation) = beginIdentification(state, now: call.now) else {
      return CallbackPage.failure("This link was used already. Start the login again.", call)
    }
    defer {
      login.mode = .direct(confirmation)
      logins.withLock { $0.update(state, login) }
    }
    do {
      guard let role = try roles[login.role].get() else {
        throw EngineError.invalid("role \"\(login.role)\" could not be found")
      }
      call.origin.noteLogin { $0.role = role.name }
      if response.code.isEmpty, response.idToken.isEmpty {
        throw Self.failed(try providerError(call) ?? "No code or id_token received.")
      }
      let claims = try claims(response, login, role, configuration, now: call.now)
      // Shows now that the role refuses the user, instead of after the confirmation.
      _ = try userGrant(claims, role, call)
      let secret = context.random.base62(32)
      confirmation.identify(claims, formSecret: secret)
      return CallbackPage.confirmation(
        state: state, formSecret: secret, role: role.name, requester: confirmation.requester)
    } catch let error as EngineError {
      let message = error.description + (error.reason.map { " (\($0))" } ?? "")
      confirmation.fail(message)
      return CallbackPage.failure(message, call)
    }
  }

  /// Marks a login, so that no second request exchanges a code for it.
  private func beginIdentification(_ state: String, now: Timestamp) -> (PendingBrowserLogin, DirectConfirmation)? {
    logins.withLock { logins in
      guard var login = logins.login(state, now: now), case .direct(var confirmation) = login.mode,
        confirmation.beginIdentification()
      else { return nil }
      login.mode = .direct(confirmation)
      logins.update(state, login)
      return (login, confirmation)
    }
  }

  /// Checks what the user typed into the page.
  func confirm(_ state: String, _ call: Call) throws -> Reply {
    let typed = try call[CallbackFields.userCode] ?? ""
    let secret = try call[CallbackFields.formSecret] ?? ""
    let outcome = logins.withLock { logins -> (DirectConfirmation.Verdict, PendingBrowserLogin, DirectConfirmation)? in
      guard var login = logins.login(state, now: call.now), case .direct(var confirmation) = login.mode else {
        return nil
      }
      let verdict = confirmation.confirm(userCode: typed, formSecret: secret)
      login.mode = .direct(confirmation)
      logins.update(state, login)
      return (verdict, login, confirmation)
    }
    switch outcome {
    case nil, (.foreign, _, _)?: return CallbackPage.failure("This login has expired. Start it again.", call)
    case (.confirmed, let login, _)?: return CallbackPage.confirmed(login.role)
    case (.wrong(let left), let login, let confirmation)?:
      if left == 0 { return CallbackPage.failure("The code was wrong too often. Start the login again.", call) }
      return CallbackPage.confirmation(
        state: state, formSecret: secret, role: login.role, requester: confirmation.requester,
        problem: "This code is wrong. \(left) \(left == 1 ? "attempt is" : "attempts are") left.")
    }
  }
}
