internal import HTTPClientAPI
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import SecretMemory
internal import WorkloadAccess

/// The logins of the operator. Resources with equal settings share one.
final class SessionPool: Sendable {
  enum Health: Sendable, Equatable {
    case available
    case unavailable(isRetryDue: Bool)
  }

  private struct State: Sendable {
    var sessions: StringMap<LoginSession> = [:]
    /// Logins with leases, whose tokens the next leader needs.
    var stored: StringMap<String> = [:]
    /// The last connection to each address, to see when a server is back.
    var connections: StringMap<ServerConnection> = [:]
    /// By address.
    var outages: StringMap<Outage> = [:]
    var lastUse: StringMap<Timestamp> = [:]
    /// The last token of each login that `maintain` saw.
    var seenTokens: StringMap<String> = [:]

    mutating func remove(_ session: LoginSession) {
      sessions[session.id] = nil
      stored[session.id] = nil
      lastUse[session.id] = nil
      seenTokens[session.id] = nil
    }
  }

  /// Logins that resources use only at times are revoked after this time without a request.
  private static let idleTime = TimeSpan.minutes(10)
  /// The same for logins that no resource has used last, such as those of a handover's plan.
  private static let orphanTime: TimeSpan = .seconds(5)

  private let client: ServerClient
  private let credentials: CredentialReader
  private let tokens: LoginSecrets
  private let clock: WallClock
  private let random: RandomSource
  private let background: BackgroundWork
  private let state = Locked(State())

  init(
    client: ServerClient, credentials: CredentialReader, tokens: LoginSecrets, clock: WallClock = .steady,
    random: RandomSource = .system, background: BackgroundWork = .threads
  ) {
    self.client = client
    self.credentials = credentials
    self.tokens = tokens
    self.clock = clock
    self.random = random
    self.background = background
  }

  /// - Returns: with whether the session has just taken over a token with leases from another one.
  private func session(
    _ settings: LoginSettings, after recent: [String]
  ) -> (session: LoginSession, hasInheritedLeases: Bool) {
    let id = settings.id
    let now = clock.now()
    let hasOwnToken = tokens.hasOwnToken(id)
    return state.withLock { state in
      state.lastUse[id] = now
      state.connections[settings.connection.address] = settings.connection
      if let session = state.sessions[id] { return (session, false) }
      let session = LoginSession(
        settings, id: id, client: client, credentials: credentials, clock: clock, random: random)
      // A new timeout or CA must not replace the token, because its leases would end with it. Nor must a peer's token
      // replace the one that the last leader has stored for this login.
      let peers = state.sessions.values.filter { !hasOwnToken && $0.identity == session.identity && $0.current != nil }
      let holders = peers.filter { state.stored[$0.id] != nil }
      let holder = holders.first { recent.contains($0.id) } ?? holders.first
      if let peer = holder ?? peers.first { session.inherit(from: peer) }
      state.sessions[id] = session
      return (session, holder != nil)
    }
  }

  // MARK: Requests

  /// Logs in if necessary.
  /// - Parameter recent: the logins that the resource has used last. Logins of one identity can have a token each, and a
  ///   new one continues with the token that has the resource's leases.
  func token(
    _ settings: LoginSettings, _ limit: WorkLimit? = nil, after recent: [String] = []
  ) throws(ServerError) -> (session: LoginSession, token: LoginSession.Token) {
    let session = try prepared(settings, limit, after: recent)
    return (session, try session.token(limit))
  }

  func logIn(
    _ settings: LoginSettings, _ limit: WorkLimit? = nil, after recent: [String] = []
  ) throws(ServerError) -> ServerResponse {
    ServerResponse(status: 200, json: [:], tokenID: try token(settings, limit, after: recent).token.id)
  }

  func send(
    _ request: ServerRequest, _ limit: WorkLimit? = nil, after recent: [String] = []
  ) throws(ServerError) -> ServerResponse {
    let (session, token) = try token(request.login, limit, after: recent)
    if request.isOptional || request.isCheck, token.hasLimitedUses {
      throw .refused(status: 403, "the token has a limited number of uses")
    }
    do throws(ServerError) { return try send(request, session, token, limit) } catch {
      guard case .refused(403, _) = error, !request.isOptional, !request.isCheck || token.mayLookUp else { throw error }
      session.requestRefused(limit)
      let next = try session.token(limit)
      // The same token: the request itself is not allowed.
      if next.id == token.id { throw error }
      return try send(request, session, next, limit)
    }
  }

  private func send(
    _ request: ServerRequest, _ session: LoginSession, _ token: LoginSession.Token, _ limit: WorkLimit?
  ) throws(ServerError) -> ServerResponse {
    var call = session.call(request.method, request.path, token: token.secret, limit: limit)
    call.query = request.query
    call.acceptsDeletedVersion = request.acceptsDeletedVersion
    call.body = request.body
    if request.hasUntrustedPath { call.headers["X-Coffer-Untrusted-Path"] = "true" }
    call.namespace = request.namespace
    call.pendingRequests = session.pendingRequests
    call.isIdempotent = ["GET", "LIST", "SCAN"].contains(request.method) || request.path.hasPrefix("sys/leases/")
    let sent = try client.send(call)
    let response = ServerResponse(status: sent.status, json: sent.json, tokenID: token.id, bytes: sent.bytes)
    if response.endsWithToken { store(session, token, inSecret: request.login.mayBeStored) }
    return response
  }

  /// A PUT with a login that exists already.
  func send(id: String, _ path: String, _ body: JSONObject, namespace: String = "") throws(ServerError) {
    guard let session = state.withLock({ $0.sessions[id] }), let token = session.current else {
      throw .configuration("the login that made the secret is gone")
    }
    var call = session.call("PUT", path, token: token.secret)
    call.body = body
    if !namespace.isEmpty { call.namespace = namespace }
    call.connection.timeout = min(call.connection.timeout ?? .seconds(5), .seconds(5))
    _ = try client.send(call)
  }

  func logOut(id: String) throws(ServerError) {
    guard let session = state.withLock({ $0.sessions[id] }) else { throw .configuration("the login is gone") }
    if sharesToken(session) { throw .configuration("other resources use the login") }
    try session.revoke()
    state.withLock { $0.remove(session) }
    tokens.remove(id)
  }

  // MARK: Tokens with leases

  private func sharesToken(_ session: LoginSession) -> Bool {
    guard let token = session.current?.id else { return false }
    return state.withLock { Array($0.sessions.values) }.contains { $0 !== session && $0.current?.id == token }
  }

  private func prepared(
    _ settings: LoginSettings, _ limit: WorkLimit?, after recent: [String]
  ) throws(ServerError) -> LoginSession {
    // Before the session exists: the installation's own resources can have a login with the same id.
    try credentials.check(settings)
    let (session, hasInheritedLeases) = session(settings, after: recent)
    if hasInheritedLeases, let token = session.current { store(session, token, inSecret: settings.mayBeStored) }
    if session.current == nil, tokens.token(of: session.id, identity: session.identity) != nil {
      try session.adopt(from: tokens, limit)
      if session.current != nil { state.withLock { $0.stored[session.id] = $0.stored[session.id] ?? "" } }
    }
    return session
  }

  /// Keeps the token for the next leader, once for each token.
  private func store(_ session: LoginSession, _ token: LoginSession.Token, inSecret: Bool) {
    let isStored = state.withLock { state in
      defer { state.stored[session.id] = token.id }
      return state.stored[session.id] == token.id
    }
    if isStored { return }
    if inSecret {
      tokens.store(session.id, identity: session.identity, token.secret)
    } else {
      tokens.remove(session.id)
    }
  }

  // MARK: Maintenance

  /// Renews tokens that are due, each on a thread of its own, so that a hanging server delays only its own logins.
  /// - Parameters:
  ///   - used: the logins that resources need all the time.
  ///   - recent: those with which the existing resources have last sent requests.
  ///   - changed: called when a login has another token, whether it was replaced here or for a request.
  func maintain(used: StringSet, recent: StringSet = [], changed: (_ login: String) -> Void) {
    endUnused(used: used, recent: recent)
    let now = clock.now()
    let sessions = state.withLock { state in
      state.outages = state.outages.filter { !$0.value.isAbandoned(at: now) }
      return state.sessions.filter { used.contains($0.key) || recent.contains($0.key) }.sorted { $0.key < $1.key }
        .map(\.value)
    }
    for session in sessions where session.beginMaintenance() { background.run { session.maintain() } }
    for session in sessions {
      guard let token = session.current?.id else { continue }
      let last = state.withLock { $0.seenTokens.updateValue(token, forKey: session.id) }
      if let last, last != token { changed(session.id) }
    }
  }

  /// A token with leases is left to expire, because pods may still use them.
  private func endUnused(used: StringSet, recent: StringSet) {
    let now = clock.now()
    let ended: [(session: LoginSession, hasLeases: Bool)] = state.withLock { state in
      let unused = state.sessions.filter { id, _ in
        if used.contains(id) || (recent.contains(id) && state.stored[id] != nil) { return false }
        return state.lastUse[id].map { now - $0 > (recent.contains(id) ? Self.idleTime : Self.orphanTime) } ?? true
      }.sorted { $0.key < $1.key }.map { (session: $0.value, hasLeases: state.stored[$0.key] != nil) }
      for entry in unused { state.remove(entry.session) }
      return unused
    }
    if ended.isEmpty { return }
    background.run { [self] in
      for (session, hasLeases) in ended {
        if hasLeases {
          tokens.remove(session.id)
        } else if !sharesToken(session),
          !ended.contains(where: { $0.hasLeases && $0.session.identity == session.identity })
        {
          try? session.revoke()
        }
      }
    }
  }

  /// Deletes the stored tokens of resources that were gone before this operator began.
  func removeUnclaimedTokens() {
    background.run { [self] in tokens.removeUnclaimed(except: state.withLock { StringSet($0.sessions.keys) }) }
  }

  /// What is at the address of a login, for `WatchFallback`.
  func identifyServer(of settings: LoginSettings) -> WatchFallback.Server {
    let id = settings.id
    var call =
      state.withLock { $0.sessions[id] }?.call("GET", WatchFallback.statusPath)
      ?? ServerClient.Call(connection: settings.connection, method: "GET", path: WatchFallback.statusPath)
    call.namespace = ""
    call.isForStatus = true
    do throws(ServerError) { return WatchFallback.Server(status: try client.send(call).json) } catch {
      return WatchFallback.Server(failure: error.status)
    }
  }

  /// Checks a server that objects wait for.
  func checkHealth(_ address: String) -> Health {
    let failure = healthFailure(address)
    let now = clock.now()
    let health: Health = state.withLock { state in
      guard let failure else {
        state.outages[address] = nil
        return .available
      }
      return .unavailable(
        isRetryDue: state.outages[address, default: Outage(since: now)].checkFailed(status: failure.status, at: now))
    }
    if health == .unavailable(isRetryDue: false) { return health }
    let sessions: [LoginSession] = state.withLock { Array($0.sessions.values) }
    for session in sessions where session.settings.connection.address == address { session.endOutageBackoff() }
    return health
  }

  private func healthFailure(_ address: String) -> ServerError? {
    guard let connection = state.withLock({ $0.connections[address] }) else { return nil }
    var call = ServerClient.Call(connection: connection, method: "GET", path: "sys/health", isForStatus: true)
    call.query = [("standbyok", "true"), ("perfstandbyok", "true")]
    call.connection.timeout = .seconds(3)
    do throws(ServerError) { _ = try client.send(call) } catch {
      // Other errors say that something responds. What it refuses, the resources tell.
      if case .unavailable = error { return error }
      if error.status == 501 { return error }
    }
    return nil
  }

  func probe(_ connection: ServerConnection, _ limit: WorkLimit? = nil) throws(ServerError) {
    state.withLock { $0.connections[connection.address] = connection }
    do throws(ServerError) {
      _ = try client.send(
        ServerClient.Call(
          connection: connection, method: "GET", path: "sys/seal-status", limit: limit, isForStatus: true))
    } catch {
      // A sealed server responds, too.
      if case .unavailable(_, 503, _) = error { return }
      throw error
    }
  }
}
