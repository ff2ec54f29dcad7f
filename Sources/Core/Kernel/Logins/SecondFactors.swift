package import EngineAPI
internal import Identity
package import JSONText
package import LoginMFA
internal import Primitives
internal import StorageAPI

/// Checks the second factor of logins and keeps the logins that wait for it. Pending logins and failed attempts are
/// only in memory; used codes are stored.
package final class SecondFactors: Sendable {
  package let configuration: MFAStore
  package let enrolments: EnrolmentStore
  private let identity: IdentityStore
  private let mounts: MountTable
  /// Passcodes come from other people's clocks.
  private let calendar: WallClock
  private let random: RandomSource
  private let pending = Locked(PendingLogins<Login>())
  private let guesses = Locked(GuessLimit())

  init(store: any LogicalStore, identity: IdentityStore, mounts: MountTable, calendar: WallClock, random: RandomSource)
  {
    configuration = MFAStore(store: store)
    enrolments = EnrolmentStore(store: store)
    self.identity = identity
    self.mounts = mounts
    self.calendar = calendar
    self.random = random
  }

  /// The second factors that the login still needs before a token is issued; nil if it needs none.
  ///
  /// - Parameter headers: the values of `X-Vault-MFA`. If there are any, the second factor is checked immediately.
  /// - Throws: 403 if the second factor is wrong.
  func requirement(for login: Login, headers: [String], now: Timestamp) throws -> MFARequirement? {
    let credentials = try Self.reading { () throws(MFACredentialError) in try MFACredentials(headers: headers) }
    let enforcements = enforcements(for: login)
    if enforcements.isEmpty { return nil }
    guard !login.entityID.isEmpty else {
      throw EngineError.denied(
        "a second factor is required, and this login has no entity that could have one: "
          + enforcements.map(\.name).joined(separator: ", "))
    }
    if !headers.isEmpty {
      do { try check(credentials, enforcements, entityID: login.entityID, now: now) } catch let error as EngineError {
        // The password was sent in the same request. Do not reveal which of the two was wrong.
        throw error.status == 403 ? EngineError.denied.privatelyBecause(error.description) : error
      }
      return nil
    }
    let id = random.uuid()
    guard pending.withLock({ $0.add(login, id: id, entityID: login.entityID, now: now) }) else {
      throw EngineError(status: 503, messages: ["too many logins are waiting for their second factor; try again later"])
    }
    return MFARequirement(requestID: id, enforcements: enforcements, method: configuration.method(id:))
  }

  /// Continues a pending login after checking its second factor. After a failure, the client can try again until the
  /// pending login expires.
  ///
  /// - Throws: 400 if there is no such pending login, 403 if the second factor is wrong.
  package func validate(_ requestID: String, payload: JSONObject, _ call: Call) throws -> any PendingLogin {
    let now = call.now
    let credentials = try Self.reading { () throws(MFACredentialError) in try MFACredentials(payload: payload) }
    guard let waiting = pending.withLock({ $0.take(requestID, now: now) }) else {
      throw EngineError.invalid("invalid request ID")
    }
    let login = waiting.login
    try call.session.loginAttempt?.noteAcceptance(of: login)
    // The mount or entity may have been deleted or disabled since the first step of the login.
    guard mounts.mount(accessor: login.mountAccessor) != nil, let entity = identity.entity(id: login.entityID),
      !entity.isDisabled
    else { throw EngineError.denied.privatelyBecause("the auth method or the entity is disabled or was deleted") }
    do {
      try check(credentials, enforcements(for: login), entityID: login.entityID, now: now)
    } catch {
      pending.withLock { $0.putBack(waiting, now: now) }
      throw error
    }
    return login
  }

  /// Deletes the enrolments of deleted entities.
  package func forget(entityIDs: [String]) throws {
    try enrolments.remove(entityIDs: entityIDs, methodIDs: configuration.methods.map(\.id))
  }

  /// Moves the MFA secrets of entities to another entity that has none for the same method.
  /// - Parameter keepsExisting: if the other entity has a secret, keep it and skip this method.
  /// - Returns: an entity whose secret conflicts, if nothing was changed for this reason.
  package func transferEnrolments(
    from entityIDs: [String], to target: String, keepsExisting: Bool
  ) throws -> EnrolmentStore.Conflict? {
    try enrolments.transferEnrolments(
      from: entityIDs, to: target, methodIDs: configuration.methods.map(\.id), keepsExisting: keepsExisting)
  }

  /// The name of an enforcement that applies to an alias only as long as it belongs to this entity.
  package func enforcementByIdentity(entityID: String, mountAccessor: String) -> String? {
    let general = enforcements(mountAccessor: mountAccessor, entityID: "")
    return enforcements(mountAccessor: mountAccessor, entityID: entityID).first { !general.contains($0) }?.name
  }

  private func enforcements(for login: Login) -> [LoginEnforcement] {
    enforcements(mountAccessor: login.mountAccessor, entityID: login.entityID)
  }

  private func enforcements(mountAccessor: String, entityID: String) -> [LoginEnforcement] {
    configuration.enforcements {
      LoginSubject(
        mountAccessor: mountAccessor, mountType: mounts.mount(accessor: mountAccessor)?.entry.type ?? "",
        entityID: entityID, mergedEntityIDs: identity.entity(ofTokens: entityID)?.mergedIDs ?? [],
        groupIDs: entityID.isEmpty ? [] : StringSet(identity.groups(of: entityID).map(\.id)))
    }
  }

  // MARK: Checking

  private typealias UsedCode = (existing: EnrolmentStore.StoredEnrolment, next: Enrolment)

  private func check(
    _ credentials: MFACredentials, _ enforcements: [LoginEnforcement], entityID: String, now: Timestamp
  ) throws {
    var check = SecondFactorCheck(credentials)
    var codes: [UsedCode] = []
    let reason: String?
    do {
      reason = try check.firstFailure(of: enforcements, method: configuration.method(id:)) { method, passcode in
        try verify(passcode, of: method, entityID: entityID, now: now, &codes)
      }
    } catch let error as MFACredentialError { throw EngineError.invalid(error.message) }
    if let reason { throw EngineError.denied(reason) }
    // Do this last, so that a login that fails because of another factor does not use up a code.
    guard try enrolments.markUsed(codes) else { throw EngineError.denied("code already used; wait for a new code") }
  }

  private func verify(
    _ passcode: String, of method: MFAMethod, entityID: String, now: Timestamp, _ codes: inout [UsedCode]
  ) throws -> SecondFactorResult {
    guard case .totp(let settings) = method.settings else {
      return .failed(
        "this server keeps the settings of MFA methods of type \"\(method.kind.rawValue)\" but cannot reach the "
          + "service; let the enforcement have a TOTP method")
    }
    guard !passcode.isEmpty else { return .failed("MFA credentials not supplied") }
    guard let existing = try enrolments.existing(entityID: entityID, methodID: method.id) else {
      return .failed("MFA secret for method ID \"\(method.id)\" not present in entity")
    }
    let key = GuessKey(entityID: entityID, methodID: method.id)
    let verdict = guesses.withLock {
      $0.attempt(key, allowed: settings.maxAttempts, period: existing.enrolment.key.parameters.period, now: now)
    }
    if case .refused(let attempts, let wait) = verdict {
      return .failed(
        "maximum TOTP validation attempts \(attempts) exceeded the allowed attempts \(settings.maxAttempts). "
          + "Please try again in \(wait.wholeSeconds) seconds")
    }
    switch existing.enrolment.verify(passcode, now: min(now, calendar.now())) {
    case .wrong: return .failed("failed to validate TOTP passcode")
    case .used(let wait): return .failed("code already used; new code is available in \(wait.wholeSeconds) seconds")
    case .accepted(let next):
      guesses.withLock { $0.succeeded(key) }
      codes.append((existing, next))
      return .passed
    }
  }

  private static func reading(
    _ read: () throws(MFACredentialError) -> MFACredentials
  ) throws -> MFACredentials {
    do throws(MFACredentialError) { return try read() } catch { throw EngineError.invalid(error.message) }
  }
}

extension TimeSpan {
  /// Rounded up, so that a client that waits this long has waited long enough.
  fileprivate var wholeSeconds: Int64 { nanoseconds > 0 ? (nanoseconds &- 1) / 1_000_000_000 &+ 1 : 0 }
}

extension MFARequirement: AuthResponse {}
