internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import TokenIssuers
internal import TokenParameters

private enum Fields {
  static let role = Field.string("role", "The role to log in with. The configuration's default_role by default.")
  static let redirectURI = Field.string(
    "redirect_uri", "The URL to which the provider returns the user. The role must allow it.", required: true)
  static let clientNonce = Field.string(
    "client_nonce", "A random text that the client repeats when it completes the login. Others cannot do it then.")
}

extension JWTMethod {
  static let authorizationRoutes: [Route<JWTMethod>] = [
    Route(
      "oidc/auth_url", traits: [.unauthenticated, .beginsLogin], outbound: [.update],
      fields: [
        Fields.role.description.asIdentifier, Fields.redirectURI.description.asIdentifier,
        Fields.clientNonce.description,
      ],
      summary: "Begin a login in the browser",
      help: "Returns the URL of the provider's login page. For a role with the callback mode direct or device, also "
        + "what the client needs to ask for the result.",
      [.update: { engine, call in try engine.beginLogin(call) }])
  ]

  /// Limits the memory that a login needs.
  private static let maxTextBytes = 2048

  /// The web interface passes callbacks with such a state on to the API (`views/session/callback.js`).
  private static let directStatePrefix = "direct_"

  private func beginLogin(_ call: Call) throws -> Reply {
    guard let configuration = try configuration() else { throw EngineError.invalid("could not load configuration") }
    guard let provider = configuration.provider, configuration.settings.hasClient else {
      throw EngineError.invalid("OIDC login is not configured for this mount")
    }
    if try roleName(call, Fields.role).isEmpty { throw EngineError.invalid("missing role") }
    let requested = try call[Fields.redirectURI] ?? ""
    let redirectURI =
      configuration.settings.hasNamespaceInState ? namespace.removed(from: requested) : requested
    let clientNonce = try call[Fields.clientNonce] ?? ""
    let role = try loginRole(call, Fields.role)
    if redirectURI.isEmpty, role.callback != .device { throw EngineError.invalid("missing redirect_uri") }
    guard max(redirectURI.utf8.count, clientNonce.utf8.count) <= Self.maxTextBytes else {
      throw EngineError.invalid("redirect_uri and client_nonce can have at most \(Self.maxTextBytes) bytes")
    }
    if role.callback == .device {
      return try beginDeviceLogin(role, provider, configuration.settings, clientNonce: clientNonce, call)
    }

    let direct = try directCallback(role, requested: redirectURI, call)
    if direct == nil, !RedirectRules.allow(redirectURI, role.redirectURIs ?? []) {
      let advice = RedirectRules.isLoopback(redirectURI) ? ": add it, or set the role's callback_mode to direct" : ""
      throw EngineError.invalid("redirect_uri \"\(redirectURI)\" is not in the role's allowed_redirect_uris" + advice)
    }
    let isForm = configuration.settings.responseMode == .formPost
    let chosen = direct ?? redirectURI
    let target = isForm ? RedirectRules.forForm(chosen, in: namespace) : chosen
    var login = PendingBrowserLogin(
      role: role.name, redirectURI: target, nonce: context.random.base62(32), codeVerifier: context.random.base62(64),
      clientNonce: clientNonce, mode: .client(nil))
    let state = (direct == nil ? "" : Self.directStatePrefix) + context.random.base62(32)
    let endpoint = try provider.discovery(now: call.now).authorizationEndpoint
    if endpoint.isEmpty { throw EngineError.invalid("the provider has no authorization endpoint") }
    let sentState: String = redirectURI != requested ? namespace.added(toState: state) : state
    var response: JSONObject = [
      "auth_url": .string(Self.url(endpoint, login, role, configuration.settings, state: sentState))
    ]
    guard direct != nil else {
      logins.withLock { $0.begin(state, login, now: call.now) }
      return .data(response)
    }
    try Self.requireNonce(clientNonce)
    let userCode = DirectConfirmation.makeUserCode(context.random)
    login.mode = .direct(DirectConfirmation(userCode: userCode, requester: call.remoteAddress))
    login.polling = PollingSchedule(interval: role.pollInterval, now: call.now)
    logins.withLock { $0.begin(state, login, lifetime: DirectConfirmation.lifetime, now: call.now) }
    response["state"] = .string(state)
    response["user_code"] = .string(userCode)
    response["poll_interval"] = .int(role.pollInterval.seconds)
    return .data(response)
  }

  /// Only the client that began the login may get the token.
  static func requireNonce(_ clientNonce: String) throws(EngineError) {
    if clientNonce.isEmpty { throw .invalid("missing client_nonce") }
  }

  /// The URL of this server's callback, if the login uses it: the role has the callback mode `direct`, and the request
  /// comes from a command line whose own URL the role does not allow.
  private func directCallback(_ role: JWTRole, requested: String, _ call: Call) throws -> String? {
    guard role.callback == .direct else { return nil }
    let path = namespace.apiPrefix + call.mountPoint + "oidc/callback"
    let allowed = role.redirectURIs ?? []
    if requested.hasSuffix(path), RedirectRules.allow(requested, allowed) { return requested }
    guard RedirectRules.isLoopback(requested), !RedirectRules.allow(requested, allowed) else { return nil }
    // Providers that were set up for Vault often know only the callback of the web interface.
    let pagePath = namespace.pagePrefix + call.mountPoint + "oidc/callback"
    let hasShortForm = context.namespacePath.isRoot && call.mountPoint == "auth/oidc/"
    let short = hasShortForm ? allowed.first(where: RedirectRules.isShortCallback) : nil
    let own = allowed.first { $0.hasSuffix(path) } ?? allowed.first { $0.hasSuffix(pagePath) } ?? short
    guard let own else {
      throw EngineError.invalid(
        "the role's callback_mode is direct, but allowed_redirect_uris has no URL that ends in \(path) or \(pagePath)")
    }
    return own
  }

  /// OpenID Connect Core 1.0, section 3.1.2.1, with PKCE.
  private static func url(
    _ endpoint: String, _ login: PendingBrowserLogin, _ role: JWTRole, _ settings: JWTConfiguration, state: String
  ) -> String {
    let types = settings.responseTypes.isEmpty ? ["code"] : settings.responseTypes
    var fields: [(name: String, value: String)] = [
      ("client_id", settings.clientID), ("nonce", login.nonce), ("redirect_uri", login.redirectURI),
      ("response_type", types.joined(separator: " ")), ("scope", scope(role)), ("state", state),
    ]
    if types.contains("code") {
      let digest = HashFunction.sha256.digest(of: Array(login.codeVerifier.utf8))
      fields.append(("code_challenge", Base64.encode(digest, alphabet: .url, padded: false)))
      fields.append(("code_challenge_method", "S256"))
    }
    if settings.responseMode == .formPost { fields.append(("response_mode", "form_post")) }
    if role.maxAge > .zero { fields.append(("max_age", String(role.maxAge.seconds))) }
    return endpoint + (endpoint.contains("?") ? "&" : "?") + FormEncoding.encode(fields)
  }

  static func scope(_ role: JWTRole) -> String {
    (["openid"] + (role.scopes ?? []).filter { $0 != "openid" }).joined(separator: " ")
  }
}

/// Fields as a browser encodes them in queries and forms (WHATWG URL, section 5.2).
enum FormEncoding {
  static func encode(_ fields: [(name: String, value: String)]) -> String {
    fields.sorted { $0.name < $1.name }.map { "\($0.name)=\(encode($0.value))" }.joined(separator: "&")
  }

  static func encode(_ text: String) -> String { PercentEncoding.encode(text).replacing("%20", with: "+") }
}
