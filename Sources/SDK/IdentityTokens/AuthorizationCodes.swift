import JSONText
package import Primitives

/// The grant that belongs to an authorisation code (RFC 6749, section 4.1).
package struct AuthorizationGrant: Sendable, Equatable {
  package var provider: String
  package var clientID: String
  package var entityID: String
  package var redirectURI: String
  package var nonce: String
  /// Without `openid`.
  package var scopes: [String]
  package var challenge: CodeChallenge?
  /// When the user logged in. Nil if the client did not request it.
  package var authenticated: Timestamp?

  package init(
    provider: String, clientID: String, entityID: String, redirectURI: String, nonce: String, scopes: [String],
    challenge: CodeChallenge?, authenticated: Timestamp?
  ) {
    self.provider = provider
    self.clientID = clientID
    self.entityID = entityID
    self.redirectURI = redirectURI
    self.nonce = nonce
    self.scopes = scopes
    self.challenge = challenge
    self.authenticated = authenticated
  }
}

/// Authorisation codes that have not been exchanged yet. They are valid for five minutes, can be used once, and exist
/// only in memory. After a restart, users have to start the login again.
package struct AuthorizationCodes: Sendable {
  package static let lifetime = TimeSpan.minutes(5)
  /// The limit for all entities, to bound the memory.
  package static let maxCount = 20_000

  /// The limit for one entity, so that it cannot exhaust the total limit.
  package static let maxCountPerEntity = 100

  private var grants: StringMap<AuthorizationGrant> = [:]
  /// When the access token expires that each exchanged code has given.
  private var exchanged: StringMap<Timestamp> = [:]
  private var counts: StringMap<Int> = [:]
  private var expirations = ExpiryQueue()

  package init() {}

  package var count: Int { grants.count }

  /// Returns false if there are too many codes.
  package mutating func add(_ code: String, _ grant: AuthorizationGrant, now: Timestamp) -> Bool {
    for old in expirations.takeDue(now, limit: 1000) {
      _ = remove(old)
      exchanged[old] = nil
    }
    guard grants.count < Self.maxCount, counts[grant.entityID, default: 0] < Self.maxCountPerEntity else {
      return false
    }
    grants[code] = grant
    counts[grant.entityID, default: 0] += 1
    expirations.schedule(code, at: now + Self.lifetime)
    return true
  }

  /// Removes a code and returns its grant. The code is used up even if the exchange fails.
  package mutating func take(_ code: String, now: Timestamp) -> AuthorizationGrant? {
    guard let end = expirations.time(of: code), let grant = remove(code) else { return nil }
    expirations.cancel(code)
    return now < end ? grant : nil
  }

  /// Remembers a code for another `lifetime`, because its second use shows that it was stolen (RFC 6749, section 4.1.2).
  package mutating func noteExchange(_ code: String, tokenExpiry: Timestamp, now: Timestamp) {
    guard exchanged.count < 10 * Self.maxCount else { return }
    exchanged[code] = tokenExpiry
    expirations.schedule(code, at: now + Self.lifetime)
  }

  /// When the access token expires for which the code was exchanged. Nil if it was not.
  package func tokenExpiry(ofExchanged code: String) -> Timestamp? { exchanged[code] }

  private mutating func remove(_ code: String) -> AuthorizationGrant? {
    guard let grant = grants.removeValue(forKey: code) else { return nil }
    let left = counts[grant.entityID, default: 0] - 1
    counts[grant.entityID] = left > 0 ? left : nil
    return grant
  }
}
