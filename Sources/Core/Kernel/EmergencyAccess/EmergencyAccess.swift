internal import EngineAPI
internal import Identity
package import JSONText
package import Primitives
internal import SecretMemory
internal import ServerProblems
internal import StorageAPI

/// Ways in for the day when nobody can log in, for example because single sign-on is down. Each has a code that works
/// once. The code gives a token with fixed policies for one hour.
package final class EmergencyAccess: Sendable {
  package static let maximumTTL = TimeSpan.hours(90 * 24)
  package static let tokenTTL = TimeSpan.hours(1)
  private static let maximumEntries = 100
  /// When `status` begins to remind operators that an access expires.
  private static let reminderTime = TimeSpan.hours(14 * 24)

  private let stored: StoredObject
  private let identity: IdentityStore
  private let random: RandomSource

  init(store: any LogicalStore, identity: IdentityStore, random: RandomSource) throws {
    stored = try StoredObject(StoragePaths.emergencyAccess, in: store)
    self.identity = identity
    self.random = random
  }

  /// The names, sorted.
  package var names: [String] { stored.value.names.sorted() }

  /// What operators may see. Nil if there is no such access.
  package func properties(_ name: String, now: Timestamp) -> JSONObject? {
    guard var entry = stored.value[name]?.objectValue else { return nil }
    entry["digest"] = nil
    entry["state"] = .string(state(entry, now: now))
    return entry
  }

  /// Replaces an access with the same name. Its old code stops working.
  /// - Parameters:
  ///   - policies: all of them must be granted to the caller.
  ///   - creator: the display name of the caller.
  ///   - entityID: the caller's entity, if it has one. The code works only while that exists and is enabled.
  /// - Returns: the code, which is not stored.
  package func create(
    _ name: String, policies: [String], ttl: TimeSpan, creator: String, entityID: String, now: Timestamp
  ) throws -> (code: String, expires: Timestamp) {
    let code = EmergencyCode.make(random)
    let expires = now + ttl
    try stored.change { entries in
      guard entries[name] != nil || entries.members.count < Self.maximumEntries else {
        throw EngineError.invalid("there are already \(Self.maximumEntries) emergency accesses: delete one")
      }
      entries[name] = [
        "digest": .string(EmergencyCode.digest(code)), "policies": .strings(policies), "created": .string(now.rfc3339),
        "expires": .string(expires.rfc3339), "creator": .string(creator), "creator_entity_id": .string(entityID),
      ]
    }
    return (code, expires)
  }

  /// - Returns: false if there is no such access.
  package func delete(_ name: String) throws -> Bool {
    var existed = false
    try stored.change { entries in
      existed = entries[name] != nil
      entries[name] = nil
    }
    return existed
  }

  /// Uses up the code. Call this only after the request has been audited.
  /// - Returns: nil if the code is wrong, expired, used or blocked.
  package func redeem(_ code: String, now: Timestamp) throws -> (name: String, policies: [String])? {
    let digest = EmergencyCode.digest(code)
    var redeemed: (name: String, policies: [String])?
    try stored.change { entries in
      redeemed = nil
      for member in entries.members {
        guard var entry = member.value.objectValue, let expected = entry["digest"]?.stringValue,
          constantTimeEqual(expected, digest), state(entry, now: now) == "ready"
        else { continue }
        redeemed = (member.name, entry["policies"]?.arrayValue?.compactMap(\.stringValue) ?? [])
        entry["digest"] = nil
        entry["used"] = .string(now.rfc3339)
        entries[member.name] = .object(entry)
      }
    }
    return redeemed
  }

  /// Reminds operators in the status, which everybody can read. So it contains no names.
  static let warning: String =
    "an emergency access was used, is blocked, has expired or expires soon: coffer emergency list"

  func problems(now: Timestamp) -> [ServerProblem] {
    stored.value.members.compactMap { member in
      guard let entry = member.value.objectValue else { return nil }
      let state = state(entry, now: now)
      let access = "the emergency access \"\(member.name)\""
      if let time = entry["used"]?.stringValue {
        return ServerProblem(.emergencyLogin, "\(access) was used at \(time): coffer emergency list", of: member.name)
      }
      let reminder = (Self.expiry(entry) ?? now) - Self.reminderTime
      guard state != "ready" || reminder < now else { return nil }
      let fact = state == "ready" ? "expires soon" : state == "blocked" ? "is blocked" : "has expired"
      var problem = ServerProblem(.emergencyAccess, "\(access) \(fact): coffer emergency list", of: member.name)
      problem.since = max(reminder, entry["created"]?.stringValue.flatMap { Timestamp(rfc3339: $0) } ?? now)
      return problem
    }
  }

  private func state(_ entry: JSONObject, now: Timestamp) -> String {
    if entry["used"] != nil { return "used" }
    guard let expiry = Self.expiry(entry), now < expiry else { return "expired" }
    // Otherwise, somebody who was locked out could come back with a code that they had put aside.
    let creator = entry["creator_entity_id"]?.stringValue ?? ""
    return creator.isEmpty || identity.entity(ofTokens: creator)?.isDisabled == false ? "ready" : "blocked"
  }

  private static func expiry(_ entry: JSONObject) -> Timestamp? {
    entry["expires"]?.stringValue.flatMap { Timestamp(rfc3339: $0) }
  }
}
