internal import AutoAuth
internal import Client
internal import JSONText
package import Primitives
package import SecretMemory
package import ServerLogging

/// A token for the rest of the agent.
package struct AgentToken: Sendable {
  package enum Value: Sendable {
    case token(SecretBytes)
    /// The response that wraps the token, in JSON. The agent never sees the token itself.
    case wrapped(SecretBytes)
  }

  package let value: Value
  /// When the token before this one ends, with all leases that it created. Nil if it has no end, or if there was none.
  package let previousEnd: Timestamp?
  var hasLimitedUses = false
  /// See `TokenValidity`.
  var mayLookUp: Bool = true
  /// Tells the tokens of one keeper apart.
  var number: Int = 0

  /// Nil if the token is wrapped.
  package var token: SecretBytes? { if case .token(let token) = value { token } else { nil } }
}

/// Logs in, renews the token and logs in again, on its own thread.
package final class TokenKeeper: Sendable {
  package struct Observer: Sendable {
    /// A login succeeded.
    package var changed: @Sendable (AgentToken) -> Void
    /// A login failed for this reason.
    package var failed: @Sendable (String) -> Void = { _ in }
    /// A login failed and `exit_on_err` is set. There are no further attempts.
    package var gaveUp: @Sendable (String) -> Void

    package init(
      changed: @escaping @Sendable (AgentToken) -> Void, gaveUp: @escaping @Sendable (String) -> Void = { _ in }
    ) {
      self.changed = changed
      self.gaveUp = gaveUp
    }
  }

  private struct Inbox {
    var isStopped = false
    var wasRefused = false
    var hasLostAccess: Bool = false
  }

  /// What the thread knows.
  struct Progress {
    fileprivate let reader: CredentialFileReader
    fileprivate var life: TokenLifecycle
    fileprivate var current: SecretBytes?
    fileprivate var logins: Int = 0
  }

  private let configuration: AutoAuthConfiguration
  private let server: ServerAccess
  private let log: Logger
  private let clock: WallClock
  private let random: RandomSource
  private let observer: Observer
  private let inbox = ConditionLocked(Inbox())

  /// - Parameter clock: must not jump.
  package init(
    _ configuration: AutoAuthConfiguration, server: ServerAccess, log: Logger, clock: WallClock, random: RandomSource,
    observer: Observer
  ) {
    self.configuration = configuration
    self.server = Self.access(configuration.method, server)
    self.log = log
    self.clock = clock
    self.random = random
    self.observer = observer
  }

  /// False if the system cannot start another thread.
  package func start() -> Bool {
    guard let thread = BackgroundThread({ [self] in run() }) else { return false }
    thread.detach()
    return true
  }

  /// A request with the token was refused, perhaps because somebody revoked it.
  package func requestRefused() { inbox.update { $0.wasRefused = true } }

  /// The server refuses what it has allowed the token before.
  func accessLost() { inbox.update { $0.hasLostAccess = true } }

  /// Ends the thread after its current request. The token stays valid.
  package func stop() { inbox.update { $0.isStopped = true } }

  private static func access(_ method: LoginMethodConfiguration, _ server: ServerAccess) -> ServerAccess {
    server.with { settings in
      if let namespace = method.namespace { settings.namespace = namespace }
      // The agent's own schedule repeats failed logins. One that would end the agent gets a few more chances.
      if method.exitsOnError { settings.retries.limit = 2 }
      guard case .certificate(let files) = method.source else { return }
      if !files.authority.isEmpty { settings.tls.authorityFile = files.authority }
      if !files.certificate.isEmpty { settings.tls.certificateFile = files.certificate }
      if !files.key.isEmpty { settings.tls.keyFile = files.key }
    }
  }

  // MARK: The thread

  private func run() {
    var progress = begin()
    while step(&progress, waits: true) {}
  }

  func begin() -> Progress {
    let method = configuration.method
    let backoff = Backoff(shortest: method.minBackoff, longest: method.maxBackoff)
    return Progress(
      reader: CredentialFileReader(method.source, server: server, log: log),
      life: TokenLifecycle(backoff: backoff, random: random, start: clock.now()))
  }

  /// Does the next thing. Returns false at the end, and without `waits` also if there is nothing to do now.
  func step(_ progress: inout Progress, waits: Bool) -> Bool {
    switch progress.life.next(at: clock.now()) {
    case .logIn: return logIn(&progress)
    case .renew:
      do throws(APIError) {
        progress.life.renewed(try renew(progress.current), at: clock.now())
        log.debug("renewed the token")
      } catch {
        log.warn("the token could not be renewed", [("error", error.line)])
        progress.life.renewalFailed(isRefused: error.isRefusal, at: clock.now())
        // The token may have ended with its leases.
        if error.status == 403, error.isRefusal, isKnown(progress.current) == false {
          progress.life.lookedUp(isKnown: false, at: clock.now())
        }
      }
    case .lookUp: progress.life.lookedUp(isKnown: isKnown(progress.current), at: clock.now())
    case .wait(let time):
      let checkInterval = configuration.followsCredentials ? progress.reader.checkInterval : nil
      var timeout = time.map { clock.timeout(until: $0) }
      if let checkInterval { timeout = min(timeout ?? checkInterval, checkInterval) }
      let event = inbox.wait(atMost: waits ? timeout : .zero) { inbox -> Inbox? in
        guard inbox.isStopped || inbox.wasRefused || inbox.hasLostAccess else { return nil }
        defer { inbox = Inbox(isStopped: inbox.isStopped) }
        return inbox
      }
      if event?.isStopped == true { return false }
      if event?.wasRefused == true { progress.life.requestRefused(at: clock.now()) }
      if event?.hasLostAccess == true { progress.life.accessLost(at: clock.now()) }
      if checkInterval != nil, progress.current != nil, progress.reader.hasNewCredentials() {
        log.info("there are new credentials")
        progress.life.credentialsChanged(at: clock.now())
      }
      return waits || event != nil
    }
    return true
  }

  /// Returns false if the agent gives up.
  private func logIn(_ progress: inout Progress) -> Bool {
    let method = configuration.method
    do throws(LoginError) {
      let previousEnd =
        progress.current == nil ? nil : progress.life.isLoggedIn(at: clock.now()) ? progress.life.expiry : clock.now()
      let (value, validity) = try logIn(progress.reader)
      progress.life.loggedIn(validity, at: clock.now())
      progress.logins += 1
      let token = AgentToken(
        value: value, previousEnd: previousEnd, hasLimitedUses: validity.hasLimitedUses, mayLookUp: validity.mayLookUp,
        number: progress.logins)
      progress.current = token.token
      log.info("logged in", [("method", method.source.method), ("ttl", validity.ttl.goDescription)])
      observer.changed(token)
    } catch {
      log.error("login failed", [("method", method.source.method), ("error", error.description)])
      observer.failed(error.description)
      if method.exitsOnError {
        observer.gaveUp(error.description)
        return false
      }
      progress.life.loginFailed(at: clock.now())
    }
    return true
  }

  // MARK: Requests

  private struct LoginError: Error, CustomStringConvertible {
    let description: String
  }

  private func logIn(_ reader: CredentialFileReader) throws(LoginError) -> (AgentToken.Value, TokenValidity) {
    let material: LoginMaterial
    do throws(CredentialError) { material = try reader.read() } catch {
      throw LoginError(description: error.description)
    }
    do throws(APIError) {
      switch material {
      case .token(let token):
        let validity = try lookUp(token)
        let wrapTTL = configuration.method.wrapTTL
        guard wrapTTL > .zero else { return (.token(token), validity) }
        return (
          .wrapped(try TokenWrapping.wrap(token, ttl: wrapTTL, server)), TokenValidity(ttl: .zero, isRenewable: false)
        )
      case .credentials(let credentials): return try exchange(credentials)
      }
    } catch {
      guard case .credentials(let credentials) = material,
        let cause = LoginCause.find(error, credentials, mount: configuration.method.mountPath, server)
      else { throw LoginError(description: error.line) }
      throw LoginError(description: "\(cause) (\(error.line))")
    }
  }

  private func exchange(_ credentials: LoginCredentials) throws(APIError) -> (AgentToken.Value, TokenValidity) {
    let request = credentials.request(mountPath: configuration.method.mountPath)
    let wrapTTL = configuration.method.wrapTTL
    let secret = try server.client(token: nil, wrapTTL: wrapTTL).put(request.path, request.body)
    if wrapTTL > .zero {
      guard let info = secret?.wrapInfo else { throw .malformed("the login's response is not wrapped") }
      // Whoever unwraps the token renews it, so there is nothing left to do here.
      return (.wrapped(TokenWrapping.json(info)), TokenValidity(ttl: .zero, isRenewable: false))
    }
    guard let auth = secret?.auth, !auth.clientToken.isEmpty else {
      throw .malformed("the response to the login contains no token")
    }
    return (
      .token(SecretBytes(auth.clientToken)),
      TokenValidity(
        ttl: .seconds(auth.leaseDuration), isRenewable: auth.renewable, hasLimitedUses: auth.numberOfUses != 0,
        policies: auth.policies)
    )
  }

  private func lookUp(_ token: SecretBytes) throws(APIError) -> TokenValidity {
    let request = APIRequest("GET", "auth/token/lookup-self")
    guard let data = try server.client(token: token).secret(request)?.data else {
      throw .malformed("the response contains nothing about the token")
    }
    return TokenValidity(
      ttl: .seconds(data["ttl"]?.int64Value ?? 0), isRenewable: data["renewable"]?.boolValue ?? false,
      hasLimitedUses: data["num_uses"]?.int64Value ?? 0 != 0)
  }

  private func renew(_ token: SecretBytes?) throws(APIError) -> TokenValidity {
    guard let auth = try server.client(token: token).put("auth/token/renew-self", [:])?.auth else {
      throw .malformed("the response to the renewal contains no token")
    }
    return TokenValidity(ttl: .seconds(auth.leaseDuration), isRenewable: auth.renewable)
  }

  /// Nil if the server does not respond.
  private func isKnown(_ token: SecretBytes?) -> Bool? {
    guard let token else { return false }
    do throws(APIError) {
      _ = try lookUp(token)
      return true
    } catch {
      guard error.isRefusal else { return nil }
      return (try? server.client(token: token).read(TokenValidity.pathForAnyToken))?.data?["secret"] != nil
    }
  }
}
