internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory

enum CallbackFields {
  static let state = Field.string("state", "The state of the login, from the provider's redirect.")
  static let code = Field.string("code", "The provider's code. After a form, the code on the page that answers it.")
  static let idToken = Field.string("id_token", "The ID token that the provider sent as a form.", secret: true)
  static let clientNonce = Field.string("client_nonce", "The client_nonce with which the login began.")
  static let error = Field.string("error", "The provider's error code.")
  static let errorDescription = Field.string("error_description", "The provider's explanation.")
  static let userCode = Field.string("user_code", "The code that the terminal shows, from the confirmation page.")
  static let formSecret = Field.string("form_secret", "The secret of the confirmation page.", secret: true)

  static let all = [
    state.description, code.description, idToken.description, clientNonce.description, error.description,
    errorDescription.description, userCode.description, formSecret.description,
  ]

  static func loginState(_ call: Call) throws -> String { CallbackNamespace.removed(fromState: try call[state] ?? "") }
}

extension JWTMethod {
  static let callbackRoutes: [Route<JWTMethod>] = [
    Route(
      "oidc/callback", traits: .login, outbound: [.read, .update],
      fields: CallbackFields.all,
      summary: "Complete a login in the browser",
      help: "The client reads it with the provider's code. Providers with the response mode form_post write to it.",
      loginRole: { engine, call in
        let state = try CallbackFields.loginState(call)
        return engine.logins.withLock { $0.login(state, now: call.now)?.role } ?? ""
      },
      [
        .read: { engine, call in try engine.readCallback(call) },
        .update: { engine, call in try engine.receiveForm(call) },
      ])
  ]

  var namespace: CallbackNamespace { CallbackNamespace(context.namespacePath) }

  static func failed(_ reason: String) -> EngineError { .invalid("Vault login failed. " + reason) }
  private static let unknownStateAdvice: String =
    "The login took too long or was completed already, or the server has restarted or failed over: log in again."
  private static let unknownState = failed("Expired or missing OAuth state.").because(unknownStateAdvice)

  // MARK: The client or the browser comes back

  private func readCallback(_ call: Call) throws -> Reply {
    guard let configuration = try configuration() else { throw Self.failed("Could not load configuration") }
    let state = try CallbackFields.loginState(call)
    guard let login = logins.withLock({ $0.login(state, now: call.now) }) else { throw Self.unknownState }
    switch login.mode {
    case .client: return try completeLogin(state, configuration, call)
    case .direct:
      let response = PendingBrowserLogin.FormResponse(code: try call[CallbackFields.code] ?? "")
      return try identifyUser(state, response, configuration, call)
    case .device: throw Self.unknownState
    }
  }

  private func completeLogin(_ state: String, _ configuration: ActiveConfiguration, _ call: Call) throws -> Reply {
    // From here on, the state is used up, whatever happens.
    guard let login = logins.withLock({ $0.take(state, now: call.now) }), case .client(let form) = login.mode else {
      throw Self.unknownState
    }
    guard login.isClient(nonce: try call[CallbackFields.clientNonce] ?? "") else {
      throw EngineError.invalid("invalid client_nonce")
    }
    let role = try role(of: login, call)
    let code = try call[CallbackFields.code] ?? ""
    if let form, !constantTimeEqual(form.receipt, code) {
      throw Self.failed("Only the browser that has received the provider's response can complete this login.")
    }
    let response = form ?? PendingBrowserLogin.FormResponse(code: code == "no_code" ? "" : code)
    if response.code.isEmpty, response.idToken.isEmpty {
      let reason = try providerError(call)
      throw Self.failed("No code or id_token received." + (reason.map { " " + $0 } ?? ""))
    }
    return Reply(.login(try userGrant(try claims(response, login, role, configuration, now: call.now), role, call)))
  }

  /// The login of a user whom the provider has identified.
  func userGrant(_ claims: Claims, _ role: JWTRole, _ call: Call) throws -> LoginGrant {
    call.origin.noteLogin { notes in
      notes.role = role.name
      notes.subject = claims.object["sub"]?.stringValue.map { .init(.subject, $0, isVerified: true) }
    }
    if !role.boundSubject.isEmpty, claims.object["sub"]?.stringValue != role.boundSubject {
      throw EngineError.invalid("sub claim does not match bound subject")
    }
    do { return try grant(claims, role, call) } catch let error as EngineError {
      let needed = [role.userClaim, role.groupsClaim] + (role.boundClaims?.object.names ?? [])
      guard Self.scope(role) == "openid", let missing = needed.first(where: { !$0.isEmpty && claims[$0] == nil }) else {
        throw error
      }
      throw error.because(
        "the claim \"\(missing)\" is missing, and the role requests only the scope openid: set its oidc_scopes")
    }
  }

  /// The role of a login that has begun earlier. It may have changed since then.
  func role(of login: PendingBrowserLogin, _ call: Call) throws -> JWTRole {
    guard let role = try roles[login.role].get() else {
      throw EngineError.unknownRole("role \"\(login.role)\" could not be found")
    }
    call.origin.noteLogin { $0.role = role.name }
    try role.token.checkAddress(of: call)
    return role
  }

  /// What the provider says about an error in the URL or form. Nil if there is none.
  func providerError(_ call: Call) throws -> String? {
    guard let code = try call[CallbackFields.error], !code.isEmpty else { return nil }
    let details = try call[CallbackFields.errorDescription] ?? ""
    return "The provider reported \(code)\(details.isEmpty ? "" : ": " + details)"
  }

  // MARK: Forms

  private func receiveForm(_ call: Call) throws -> Reply {
    let state = try CallbackFields.loginState(call)
    if call.has(CallbackFields.formSecret) { return try confirm(state, call) }
    guard let configuration = try configuration(), configuration.settings.responseMode == .formPost else {
      throw EngineError.unsupportedOperation
    }
    let response = PendingBrowserLogin.FormResponse(
      code: try call[CallbackFields.code] ?? "", idToken: try call[CallbackFields.idToken] ?? "",
      receipt: "no_code_" + context.random.base62(32))
    guard response.idToken.utf8.count <= Self.maxTokenBytes, response.code.utf8.count <= Self.maxTokenBytes else {
      return CallbackPage.failure("The provider's response is too long.", call)
    }
    if case .direct? = logins.withLock({ $0.login(state, now: call.now)?.mode }) {
      return try identifyUser(state, response, configuration, call)
    }
    let error = try providerError(call)
    let isKnown = logins.withLock { logins in
      guard let login = logins.login(state, now: call.now), case .client(nil) = login.mode else { return false }
      if error == nil {
        logins.keep(response, for: state, now: call.now)
      } else {
        _ = logins.take(state, now: call.now)
      }
      return true
    }
    guard isKnown else {
      return CallbackPage.failure("Expired or missing OAuth state. " + Self.unknownStateAdvice, call)
    }
    if let error { return CallbackPage.failure(error, call) }
    let mount = call.mountPoint.split(separator: "/").dropFirst().joined(separator: "/")
    return CallbackPage.handOver(
      state: state, code: response.receipt, mount: mount, pagePrefix: namespace.pagePrefix, random: context.random)
  }
}
