package import Primitives

/// Logins with a correct first factor that wait for the second one. Each has a random id. This is a plain state
/// machine, and callers pass the time.
///
/// At most `limit` logins can wait, and at most `limitPerEntity` of one entity. A new login replaces the entity's
/// oldest one.
package struct PendingLogins<Login: Sendable>: Sendable {
  package struct Entry: Sendable {
    package let id: String
    package let entityID: String
    package let expires: Timestamp
    package let login: Login
  }

  private var entries: StringMap<Entry> = [:]
  private var byEntity: StringMap<[String]> = [:]
  private var expirations = ExpiryQueue()
  private let limit: Int
  private let limitPerEntity: Int
  private let lifetime: TimeSpan

  package init(limit: Int = 16_384, limitPerEntity: Int = 16, lifetime: TimeSpan = .minutes(5)) {
    self.limit = max(1, limit)
    self.limitPerEntity = max(1, limitPerEntity)
    self.lifetime = lifetime
  }

  package var count: Int { entries.count }

  /// - Returns: false if too many logins are waiting.
  package mutating func add(_ login: Login, id: String, entityID: String, now: Timestamp) -> Bool {
    dropExpired(now)
    while let entityLogins = byEntity[entityID], entityLogins.count >= limitPerEntity, let oldest = entityLogins.first {
      remove(oldest)
    }
    guard entries.count < limit else { return false }
    put(Entry(id: id, entityID: entityID, expires: now + lifetime, login: login))
    return true
  }

  /// Removes and returns a login. Of several concurrent requests for it, only one gets it.
  package mutating func take(_ id: String, now: Timestamp) -> Entry? {
    dropExpired(now)
    guard let found = entries[id] else { return nil }
    remove(id)
    return found
  }

  /// Puts a login back for another attempt. Its expiration does not change.
  package mutating func putBack(_ login: Entry, now: Timestamp) {
    guard now < login.expires, entries[login.id] == nil else { return }
    if let entityLogins = byEntity[login.entityID], entityLogins.count >= limitPerEntity { return }
    guard entries.count < limit else { return }
    put(login)
  }

  private mutating func put(_ login: Entry) {
    entries[login.id] = login
    byEntity[login.entityID, default: []].append(login.id)
    expirations.schedule(login.id, at: login.expires)
  }

  private mutating func remove(_ id: String) {
    guard let removed = entries.removeValue(forKey: id) else { return }
    expirations.cancel(id)
    byEntity[removed.entityID]?.removeAll { $0 == id }
    if byEntity[removed.entityID]?.isEmpty == true { byEntity[removed.entityID] = nil }
  }

  private mutating func dropExpired(_ now: Timestamp) {
    for id in expirations.takeDue(now, limit: .max) { remove(id) }
  }
}
