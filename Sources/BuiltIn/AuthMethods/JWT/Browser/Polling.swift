internal import EngineAPI
internal import JSONText
internal import Primitives
internal import TokenIssuers

private enum Fields {
  static let state = Field.string("state", "The state from the response of oidc/auth_url.", required: true)
  static let clientNonce = Field.string("client_nonce", "The client_nonce with which the login began.", required: true)
}

/// For clients to which the provider does not return the user: they ask until the login is complete. The errors
/// `authorization_pending` and `slow_down` are those of RFC 8628, section 3.5.
extension JWTMethod {
  static let pollingRoutes: [Route<JWTMethod>] = [
    Route(
      "oidc/poll", traits: .login, outbound: [.update],
      fields: [Fields.state.description, Fields.clientNonce.description],
      summary: "Ask for the result of a login with the callback mode direct or device",
      help: "Returns the error authorization_pending until the user has logged in, and slow_down if asked too often.",
      loginRole: { engine, call in
        let state = try call[Fields.state] ?? ""
        return engine.logins.withLock { $0.login(state, now: call.now)?.role } ?? ""
      },
      [.update: { engine, call in try engine.poll(call) }])
  ]

  private static let pending = EngineError(status: 400, messages: ["authorization_pending"], code: .pendingLogin)
  private static let tooEarly = EngineError(status: 400, messages: ["slow_down"], code: .pendingLogin)

  private func poll(_ call: Call) throws -> Reply {
    let state = try call[Fields.state] ?? ""
    let clientNonce = try call[Fields.clientNonce] ?? ""
    let found = logins.withLock { logins -> (login: PendingBrowserLogin, isEarly: Bool)? in
      guard var login = logins.login(state, now: call.now), !login.clientNonce.isEmpty,
        login.isClient(nonce: clientNonce), var polling = login.polling
      else { return nil }
      let isEarly = !polling.take(now: call.now)
      login.polling = polling
      logins.update(state, login)
      return (login, isEarly)
    }
    guard let found else {
      throw EngineError.denied.privatelyBecause("the login has expired, or another client began it")
    }
    if found.isEarly { throw Self.tooEarly }
    let role = try role(of: found.login, call)
    switch found.login.mode {
    case .client: throw EngineError.denied
    case .device(let code):
      let claims = try deviceClaims(code, state, role, call)
      guard logins.withLock({ $0.take(state, now: call.now) }) != nil else { throw EngineError.denied }
      return Reply(.login(try userGrant(claims, role, call)))
    case .direct(let confirmation):
      switch confirmation.progress {
      case .begun, .identifying, .identified: throw Self.pending
      case .failed(let reason):
        _ = logins.withLock { $0.take(state, now: call.now) }
        throw EngineError.invalid(reason)
      case .confirmed(let claims):
        // Of several requests at the same time, one gets the token.
        guard logins.withLock({ $0.take(state, now: call.now) }) != nil else { throw EngineError.denied }
        return Reply(.login(try userGrant(claims, role, call)))
      }
    }
  }

  // MARK: The device flow

  /// RFC 8628, section 3.1.
  func beginDeviceLogin(
    _ role: JWTRole, _ provider: OpenIDProvider, _ settings: JWTConfiguration, clientNonce: String, _ call: Call
  ) throws -> Reply {
    try Self.requireNonce(clientNonce)
    let endpoint = try TokenEndpoint(provider, settings, now: call.now)
    let response: JSONObject
    do throws(TokenEndpoint.Failure) {
      response = try endpoint.beginDeviceLogin(scope: Self.scope(role))
    } catch {
      noteRejection(error, settings)
      throw EngineError.invalid("cannot begin a login with a device code: \(error)")
    }
    // The last name is Google's.
    let page = ["verification_uri_complete", "verification_uri", "verification_url"]
      .compactMap { response[$0]?.stringValue }.first { !$0.isEmpty }
    guard let code = response["device_code"]?.stringValue, let userCode = response["user_code"]?.stringValue, let page
    else { throw EngineError.invalid("cannot begin a login with a device code: the provider's response has none") }
    let interval = max(role.pollInterval, .seconds(min(60, response["interval"]?.int64Value ?? 0)))
    let lifetime = TimeSpan.seconds(min(response["expires_in"]?.int64Value ?? 600, BrowserLogins.lifetime.seconds))
    let login = PendingBrowserLogin(
      role: role.name, redirectURI: "", nonce: "", codeVerifier: "", clientNonce: clientNonce,
      mode: .device(code: code), polling: PollingSchedule(interval: interval, now: call.now))
    let state = context.random.base62(32)
    logins.withLock { $0.begin(state, login, lifetime: lifetime, now: call.now) }
    return .data([
      "auth_url": .string(page), "poll_interval": .int(interval.seconds), "state": .string(state),
      "user_code": .string(userCode),
    ])
  }

  /// Asks the provider for the result.
  private func deviceClaims(_ code: String, _ state: String, _ role: JWTRole, _ call: Call) throws -> Claims {
    guard let configuration = try configuration(), let provider = configuration.provider,
      configuration.settings.hasClient
    else { throw EngineError.denied }
    let endpoint = try TokenEndpoint(provider, configuration.settings, now: call.now)
    let tokens: TokenEndpoint.Tokens
    do throws(TokenEndpoint.Failure) {
      tokens = try endpoint.tokens([
        ("client_id", endpoint.clientID), ("device_code", code),
        ("grant_type", "urn:ietf:params:oauth:grant-type:device_code"),
      ])
    } catch {
      noteRejection(error, configuration.settings)
      switch error.code {
      case "authorization_pending": throw Self.pending
      case "slow_down": throw Self.tooEarly
      case "":
        // The provider did not respond. The next request may succeed.
        throw EngineError.busy(error.description)
      default:
        _ = logins.withLock { $0.take(state, now: call.now) }
        throw EngineError.invalid("Vault login failed. \(error)")
      }
    }
    return try identity(tokens, nil, role, configuration, endpoint, now: call.now)
  }
}
