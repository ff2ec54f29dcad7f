internal import AutoAuth
internal import Client
internal import Cryptography
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import SecretMemory
internal import WorkloadAccess

/// A login that is kept: its token is renewed, and replaced before it ends.
final class LoginSession: Sendable {
  struct Token: Sendable {
    let secret: SecretBytes
    /// Identifies the token in the status of resources.
    let id: String
    let hasLimitedUses: Bool
    let mayLookUp: Bool
  }

  private struct State: Sendable {
    var lifecycle: TokenLifecycle
    var token: Token?
    var validity: TokenValidity?
    var lastError: ServerError?
    /// When the token needs something next.
    var due: Timestamp?
    var isMaintained = false
    /// The client's certificate, for servers that ask for one.
    var certificate: (chain: String, key: SecretBytes)?
  }

  let settings: LoginSettings
  let id: String
  /// See `LoginSettings.identity`.
  let identity: String
  let pendingRequests: PendingRequests
  private let client: ServerClient
  private let credentials: CredentialReader
  private let clock: WallClock
  private let state: Locked<State>
  /// One request for the token at a time.
  private let mutex = FiberMutex(())

  init(
    _ settings: LoginSettings, id: String, client: ServerClient, credentials: CredentialReader, clock: WallClock,
    random: RandomSource
  ) {
    self.settings = settings
    self.id = id
    identity = settings.identity
    self.client = client
    self.credentials = credentials
    self.clock = clock
    pendingRequests = PendingRequests(clock: clock)
    let backoff = Backoff(shortest: .seconds(1), longest: .seconds(15))
    state = Locked(State(lifecycle: TokenLifecycle(backoff: backoff, random: random, start: clock.now())))
  }

  /// The valid token; nil if the next request has to log in.
  var current: Token? {
    let now = clock.now()
    return state.withLock { $0.lifecycle.isLoggedIn(at: now) ? $0.token : nil }
  }

  /// Returns a valid token, and logs in if necessary. While one caller logs in, the others wait for the result.
  func token(_ limit: WorkLimit? = nil) throws(ServerError) -> Token {
    if let current { return current }
    return try mutex.withLock { _ throws(ServerError) -> Token in
      if let current { return current }
      // The caller can have waited long, and its end is not a failure of the login, which others share.
      if let reason = limit?.reached { throw .configuration(reason) }
      advance(limit)
      if let current { return current }
      throw state.withLock { $0.lastError } ?? .configuration("the login failed")
    }
  }

  /// Marks the token as being maintained, if something is due. `maintain` must follow.
  func beginMaintenance() -> Bool {
    let now = clock.now()
    return state.withLock { state in
      guard !state.isMaintained, state.token != nil, let due = state.due, due <= now else { return false }
      state.isMaintained = true
      return true
    }
  }

  /// Does what is due for the token.
  func maintain(_ limit: WorkLimit? = nil) {
    mutex.withLock { _ in advance(limit) }
    state.withLock { $0.isMaintained = false }
  }

  /// The server refused a request. If it no longer knows the token, a new login follows at once.
  func requestRefused(_ limit: WorkLimit?) {
    let now = clock.now()
    state.withLock { $0.lifecycle.requestRefused(at: now) }
    maintain(limit)
  }

  /// A request that no resource waits for was refused. If the token has ended, a new login follows at once.
  func accessLost(with token: Token) {
    mutex.withLock { _ in
      // All streams of a login end together.
      guard current?.id == token.id else { return }
      let now = clock.now()
      state.withLock { $0.lifecycle.accessLost(at: now) }
      advance(nil)
    }
  }

  /// If the last login found the server unavailable, the next request logs in at once, instead of repeating that error.
  func endOutageBackoff() {
    let now = clock.now()
    state.withLock { state in
      guard case .unavailable? = state.lastError, !state.lifecycle.isLoggedIn(at: now) else { return }
      state.lifecycle.credentialsChanged(at: now)
    }
  }

  /// Continues with the token of a login that has the same identity.
  func inherit(from other: LoginSession) {
    let inherited = other.state.withLock { $0 }
    let now = clock.now()
    guard inherited.lifecycle.isLoggedIn(at: now), var validity = inherited.validity else { return }
    validity.ttl = inherited.lifecycle.expiry.map { $0 - now } ?? .zero
    state.withLock {
      $0.token = inherited.token
      $0.validity = validity
      $0.certificate = inherited.certificate
      $0.lifecycle.loggedIn(validity, at: now)
      $0.due = now
    }
  }

  /// Continues with the token of an earlier leader, if there is one.
  /// - Throws: if the server is away. A login in the meantime would replace all secrets that have leases of that token.
  func adopt(from tokens: LoginSecrets, _ limit: WorkLimit?) throws(ServerError) {
    try mutex.withLock { _ throws(ServerError) in
      guard current == nil, let token = tokens.token(of: id, identity: identity) else { return }
      do throws(ServerError) {
        try readCertificate()
        let found = try validity(of: token, limit)
        logIn(token, accessor: found.accessor, found.validity)
        tokens.adopt(token, as: id, identity: identity)
      } catch {
        guard error.isRejection else { throw error }
        tokens.discard(token)
      }
    }
  }

  /// Revokes the token with its leases. Tokens that somebody else made stay.
  func revoke() throws(ServerError) {
    if case .token = settings.method { throw .configuration("the token is not the operator's own") }
    guard let token = current else { return }
    _ = try client.send(call("PUT", "auth/token/revoke-self", token: token.secret))
  }

  // MARK: Lifecycle

  private func advance(_ limit: WorkLimit?) {
    // Each action has an outcome that plans the next one.
    for _ in 0..<4 where limit?.reached == nil {
      let now = clock.now()
      switch state.withLock({ $0.lifecycle.next(at: now) }) {
      case .wait(let time):
        state.withLock { $0.due = time }
        return
      case .logIn: logIn(limit)
      case .renew: renew(limit)
      case .lookUp: lookUp(limit)
      }
    }
    let retry = clock.now() + .seconds(1)
    state.withLock { $0.due = retry }
  }

  /// The settings have a digest of the Secret, so it is read once for each session.
  private func readCertificate() throws(ServerError) {
    guard let source = settings.connection.clientCertificate, state.withLock({ $0.certificate == nil }) else { return }
    let certificate = try credentials.certificate(source)
    state.withLock { $0.certificate = certificate }
  }

  private func logIn(_ limit: WorkLimit?) {
    do throws(ServerError) {
      try readCertificate()
      if case .token(let credential) = settings.method {
        let token = try credentials.secret(credential, for: settings)
        let found = try validity(of: token, limit)
        return logIn(token, accessor: found.accessor, found.validity)
      }
      let request = try credentials.credentials(settings).request(mount: settings.mount)
      var call = call("PUT", request.path, limit: limit)
      call.body = request.body
      call.headers = settings.headers
      let response: ServerClient.Response
      do throws(ServerError) { response = try client.send(call) } catch {
        guard case .refused(let status, let text) = error else { throw error }
        throw refusal(status, text, of: call)
      }
      guard let auth = response.json["auth"]?.objectValue, let token = auth["client_token"]?.stringValue,
        !token.isEmpty
      else {
        throw .login(status: response.status, "the login at \(request.path) needs a second factor, or gave no token")
      }
      logIn(
        SecretBytes(copying: token.utf8), accessor: auth["accessor"]?.stringValue ?? "",
        Self.validity(auth, "lease_duration"))
    } catch {
      let now = clock.now()
      state.withLock {
        $0.lastError = error
        $0.lifecycle.loginFailed(at: now)
      }
    }
  }

  /// Adds the causes that only the runtime can find. A login at a path without an auth method gets the status 404.
  private func refusal(_ status: Int, _ text: String, of login: ServerClient.Call) -> ServerError {
    let refusal = ServerError.login(status: status, text)
    guard status == 403, case .jwt(_, let credential) = settings.method else { return refusal }
    var empty = login
    empty.body = [:]
    do throws(ServerError) { _ = try client.send(empty) } catch {
      if case .refused(let status, _) = error, AccountRefusal.lacksMethod(statusOfEmptyLogin: status) {
        return ServerError.login(status: 404, text).explained(by: AccountRefusal.missingMethod(settings.mountPath))
      }
    }
    guard credential == .operatorAccount else { return refusal }
    return refusal.explained(
      by: "without serviceAccountRef, the login is that of the operator's ServiceAccount \(credentials.ownAccount), "
        + "which the role does not admit: set auth.kubernetes.serviceAccountRef")
  }

  private func logIn(_ token: SecretBytes, accessor: String, _ validity: TokenValidity) {
    let now = clock.now()
    // Batch tokens have no accessor.
    let name: [UInt8] = accessor.isEmpty ? token.withBytes { Array($0) } : Array(accessor.utf8)
    let id = Hex.encode(HashFunction.sha256.digest(of: name).prefix(8))
    state.withLock {
      $0.lastError = nil
      $0.validity = validity
      $0.token = Token(secret: token, id: id, hasLimitedUses: validity.hasLimitedUses, mayLookUp: validity.mayLookUp)
      $0.lifecycle.loggedIn(validity, at: now)
      // A token of an earlier leader has no plan yet, and would never be renewed.
      $0.due = now
    }
  }

  private func renew(_ limit: WorkLimit?) {
    guard let token = state.withLock({ $0.token }) else { return }
    do throws(ServerError) {
      var call = call("PUT", "auth/token/renew-self", token: token.secret, limit: limit)
      call.body = [:]
      let response = try client.send(call)
      guard let auth = response.json["auth"]?.objectValue else {
        throw .unrecognized(status: response.status, "the response to the renewal has no token")
      }
      let validity = Self.validity(auth, "lease_duration")
      let now = clock.now()
      state.withLock { $0.lifecycle.renewed(validity, at: now) }
    } catch {
      let now = clock.now()
      state.withLock { $0.lifecycle.renewalFailed(isRefused: error.isRejection, at: now) }
    }
  }

  private func lookUp(_ limit: WorkLimit?) {
    guard let token = state.withLock({ $0.token }) else { return }
    var isKnown: Bool? = true
    do throws(ServerError) { _ = try validity(of: token.secret, limit) } catch {
      isKnown = error.isRejection ? token.mayLookUp && isAccepted(token.secret, limit) : nil
    }
    let now = clock.now()
    state.withLock { $0.lifecycle.lookedUp(isKnown: isKnown, at: now) }
  }

  /// See `TokenValidity.pathForAnyToken`.
  private func isAccepted(_ token: SecretBytes, _ limit: WorkLimit?) -> Bool {
    let response = try? client.send(call("GET", TokenValidity.pathForAnyToken, token: token, limit: limit))
    return response?.json["data"]?["secret"] != nil
  }

  private func validity(of token: SecretBytes, _ limit: WorkLimit?) throws(ServerError) -> (
    accessor: String, validity: TokenValidity
  ) {
    let call = call("GET", "auth/token/lookup-self", token: token, limit: limit)
    let response = try client.send(call)
    guard let data = response.json["data"]?.objectValue else {
      throw .unrecognized(status: response.status, "the response to the lookup of the token has no data")
    }
    return (data["accessor"]?.stringValue ?? "", Self.validity(data, "ttl"))
  }

  private static func validity(_ json: JSONObject, _ ttl: String) -> TokenValidity {
    TokenValidity(
      ttl: .seconds(json[ttl]?.int64Value ?? 0), isRenewable: json["renewable"]?.boolValue ?? false,
      hasLimitedUses: json["num_uses"]?.int64Value ?? 0 != 0,
      policies: json["client_token"] == nil ? [] : json["policies"]?.arrayValue?.compactMap(\.stringValue) ?? [])
  }

  func call(_ method: String, _ path: String, token: SecretBytes? = nil, limit: WorkLimit? = nil) -> ServerClient.Call {
    ServerClient.Call(
      connection: settings.connection, method: method, path: path, namespace: settings.namespace, token: token,
      certificate: state.withLock { $0.certificate }, limit: limit)
  }
}
