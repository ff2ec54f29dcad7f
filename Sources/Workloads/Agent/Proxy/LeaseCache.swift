internal import Client
internal import HTTPServer
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import WorkloadAccess

/// Keeps responses that created a lease or a token, so that equal requests get the same one.
///
/// Only requests with the agent's token, or with a token that was created through this proxy, are cached: for others,
/// the proxy would not know when the token ends. Entries end with their lease and with the token that created them.
package final class LeaseCache: Sendable {
  struct Entry: Sendable {
    let response: HTTPResponse
    let created: Timestamp
    let path: String
    let namespace: String
    /// What the response created. One of them.
    let lease: String
    let token: String
    let accessor: String
    /// The token that the request had.
    let parent: String
    /// Whether a lookup can tell that the lease or token has ended.
    let mayCheck: Bool
    /// Until then, the response is served without a lookup.
    var checkDue: Timestamp
    var renewal: RenewalState
  }

  private struct State {
    var entries: [CacheKey: Entry] = [:]
    var running: [CacheKey: Latch] = [:]
  }

  /// The oldest entries are dropped beyond this number. Their leases end by themselves.
  private static let maxEntries = 10_000
  /// A revocation that does not pass the proxy is noticed after this time, at the next request for the response.
  private static let checkInterval: TimeSpan = .seconds(2)
  /// While the server does not respond, the cache must not make each request wait for it.
  private static let checkTimeout: TimeSpan = .seconds(2)
  private static let pauseAfterFailedCheck: TimeSpan = .seconds(10)

  private let state = Locked(State())
  private let environment: ProxyEnvironment

  package init(_ environment: ProxyEnvironment) { self.environment = environment }

  /// The kept response. Nil if there is none.
  func response(_ key: CacheKey) -> HTTPResponse? {
    guard let entry = state.withLock({ $0.entries[key] }), !dropIfEnded(entry, key) else { return nil }
    environment.metrics.counter("vault.proxy.cache.hit").increment()
    var response = entry.response
    response.headers.append(("Age", String(max(0, (environment.clock.now() - entry.created).seconds))))
    response.headers.append(("X-Cache", "HIT"))
    return response
  }

  private func dropIfEnded(_ entry: Entry, _ key: CacheKey) -> Bool {
    guard entry.mayCheck, entry.checkDue <= environment.clock.now() else { return false }
    let hasEnded = self.hasEnded(entry)
    if hasEnded == true {
      update(key, nil)
      return true
    }
    let due = environment.clock.now() + (hasEnded == nil ? Self.pauseAfterFailedCheck : Self.checkInterval)
    state.withLock { $0.entries[key]?.checkDue = due }
    return false
  }

  /// Nil if the server does not tell.
  private func hasEnded(_ entry: Entry) -> Bool? {
    let server = environment.server.with {
      $0.namespace = entry.namespace
      $0.timeout = Self.checkTimeout
    }
    let token = SecretBytes(entry.token.isEmpty ? entry.parent : entry.token)
    if !entry.lease.isEmpty {
      do throws(APIError) {
        return try CredentialCheck(server, token: token).hasEnded(IssuedCredential(lease: entry.lease))
      } catch {
        // Otherwise either a policy denies the lookup, or the lease has ended with its token.
        guard error.isRefusal, error.status == 403 else { return nil }
      }
    }
    // A policy can deny its own lookup to a valid token, but not the list of its mounts.
    for path in ["auth/token/lookup-self", TokenView.mountsPath] {
      do throws(APIError) { return try server.client(token: token).read(path).map { _ in false } } catch {
        guard error.isRefusal, error.status == 403 else { return nil }
      }
    }
    return true
  }

  /// Equal requests wait for the first one, so that they do not create a lease each.
  func sharing(_ key: CacheKey, _ perform: () -> HTTPResponse) -> HTTPResponse {
    let own = Latch()
    let running = state.withLock { state -> Latch? in
      if let running = state.running[key] { return running }
      state.running[key] = own
      return nil
    }
    if let running {
      running.wait()
      return response(key) ?? perform()
    }
    defer {
      state.withLock { $0.running[key] = nil }
      own.open()
    }
    return perform()
  }

  /// Keeps the response if it created something, and removes what the request has revoked.
  ///
  /// - Parameter key: nil if no other request may get this response.
  func record(
    _ response: HTTPResponse, to request: HTTPRequest, _ key: CacheKey?, token: String, namespace: String
  ) -> HTTPResponse {
    guard response.status < 400, case .bytes(let body) = response.body else { return response }
    environment.metrics.counter("vault.proxy.cache.miss").increment()
    var marked = response
    marked.headers.append(("X-Cache", "MISS"))
    if let revocation = RevokingRequest(request, token: token, namespace: namespace) {
      remove { revocation.covers($0) }
      return marked
    }
    // Most responses have no lease, and parsing them would take longer than passing them on.
    guard let key, isKnown(token), let created = try? Secret(body: body) else { return marked }
    let now = environment.clock.now()
    let renewal: RenewalState
    switch IssuedCredential(created).limit {
    case .lease(let ttl, let isRenewable)?, .token(let ttl, let isRenewable)?:
      renewal = RenewalState(ttl: ttl, isRenewable: isRenewable, random: environment.random, at: now)
    default: return marked
    }
    let auth = created.leaseID.isEmpty ? created.auth : nil
    let entry = Entry(
      response: response, created: now, path: request.path, namespace: namespace, lease: created.leaseID,
      token: auth?.clientToken ?? "", accessor: auth?.accessor ?? "", parent: token,
      mayCheck: auth.map(Self.mayCheck) ?? mayCheck(token), checkDue: now + Self.checkInterval, renewal: renewal)
    state.withLock { state in
      state.entries[key] = entry
      if state.entries.count > Self.maxEntries,
        let oldest = state.entries.min(by: { $0.value.created < $1.value.created })
      {
        state.entries[oldest.key] = nil
      }
    }
    return marked
  }

  func clear(_ clearing: CacheClearing) {
    switch clearing {
    case .all: remove { _ in true }
    case .requestPath(let path, let namespace):
      remove {
        $0.path == path
          && (namespace.isEmpty || NamespaceSpelling.prefix($0.namespace) == NamespaceSpelling.prefix(namespace))
      }
    case .lease(let lease): remove { $0.lease == lease }
    case .token(let token): remove { $0.token == token || $0.parent == token }
    case .accessor(let accessor): remove { $0.accessor == accessor }
    }
  }

  /// A login without a token, the agent's token, or one that was created here.
  private func isKnown(_ token: String) -> Bool {
    if token.isEmpty { return true }
    if let own = environment.token(), constantTimeEqual(own.text, token) { return true }
    return state.withLock { state in state.entries.values.contains { $0.token == token } }
  }

  /// Whether a new token may look up itself and its leases, without spending a use.
  private static func mayCheck(_ auth: Secret.Auth) -> Bool {
    (auth.policies.contains("default") || auth.policies.contains("root")) && auth.numberOfUses == 0
  }

  /// - Parameter token: one that `isKnown`.
  private func mayCheck(_ token: String) -> Bool {
    if let own = environment.token(), constantTimeEqual(own.text, token) { return environment.mayCheck() }
    return state.withLock { state in state.entries.values.contains { $0.token == token && $0.mayCheck } }
  }

  /// Removes entries, and all that was created with their tokens.
  private func remove(_ isRemoved: (Entry) -> Bool) {
    state.withLock { state in
      var keys = state.entries.filter { isRemoved($0.value) }.map(\.key)
      while let key = keys.popLast() {
        guard let entry = state.entries.removeValue(forKey: key), !entry.token.isEmpty else { continue }
        keys += state.entries.filter { $0.value.parent == entry.token }.map(\.key)
      }
    }
  }

  // MARK: Renewal

  /// The next entry whose lease or token must be renewed or dropped now, or when there is one.
  func nextDue(at now: Timestamp) -> (key: CacheKey, entry: Entry)? {
    state.withLock { state in
      state.entries.first { $0.value.renewal.plan.time.map { $0 <= now } ?? false }.map { ($0.key, $0.value) }
    }
  }

  func update(_ key: CacheKey, _ renewal: RenewalState?) {
    guard let renewal else {
      guard let entry = state.withLock({ $0.entries[key] }) else { return }
      return remove { $0.lease == entry.lease && $0.token == entry.token }
    }
    state.withLock { $0.entries[key]?.renewal = renewal }
  }
}
