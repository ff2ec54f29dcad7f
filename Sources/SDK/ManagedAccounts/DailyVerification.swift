package import EngineAPI
package import Primitives
internal import Rotations
internal import StorageAPI

/// Tries each stored credential of a mount once a day, and soon after its rotation if the engine asks for that.
///
/// It only reports, because an administrator may have changed the credential on purpose. A refused password is
/// tried again only if a person asks, because failed logins can lock its account.
package final class DailyVerification: Sendable {
  private struct Schedule: Record {
    var last: Timestamp?

    static let schema: RecordSchema<Schedule> = RecordSchema("the time of the last daily check") { schedule in
      schedule.state(\.last, "last")
    }
  }

  private struct State {
    /// When the last round began. Nil until it is loaded.
    var last: Timestamp?
    /// The credentials of that round that could not be tried yet.
    var pending: [String] = []
    /// Those whose last try has said nothing. One more such try makes that a warning.
    var inconclusive: StringSet = []
    var nextAttempt: Timestamp?
  }

  private static let interval: TimeSpan = .hours(24)
  private static let pauseAfterFailure: TimeSpan = .minutes(15)
  private static let pauseBeforeSecondTry: TimeSpan = .seconds(15)
  private static let pauseAfterRotation: TimeSpan = .minutes(2)

  private let context: MountContext
  private let schedule: StoredRecord<Schedule>
  private let state: Locked<State> = Locked(State())
  private let rotated: Locked<ExpiryQueue> = Locked(ExpiryQueue())

  package init(_ context: MountContext) {
    self.context = context
    schedule = StoredRecord(context.storage, "daily-verification")
  }

  /// Tries a new credential again soon. Another manager of the account, such as a database's operator, takes a rotation
  /// for drift and undoes it.
  package func noteRotation(of name: String) {
    guard context.verifiesCredentials else { return }
    let due = context.clock.now() + Self.pauseAfterRotation
    rotated.withLock { $0.schedule(name, at: due) }
    context.probes.requestCredentialCheck(at: due)
  }

  /// Tries the credentials that are due. Returns when to call it again.
  package func run(_ credentials: some StoredCredentials, now: Timestamp) throws -> Timestamp? {
    guard context.verifiesCredentials else { return nil }
    var state = self.state.withLock { $0 }
    var last = try state.last ?? schedule.get()?.last ?? begin(at: now, credentials)
    if now >= last + Self.interval || last.isAhead(of: now) {
      last = try begin(at: now, credentials)
      state.pending = try credentials.credentialNames()
      state.nextAttempt = now
    }
    state.last = last
    let due = rotated.withLock { $0.takeDue(now, limit: .max) }
    if !due.isEmpty {
      state.pending = (state.pending + due).withoutDuplicates()
      state.nextAttempt = now
    }
    if let next = state.nextAttempt, next <= now {
      var failures: StringSet = []
      var inconclusive = state.inconclusive
      state.pending.removeAll { name in
        credentials.rotations.withExclusiveAccess(to: name, timeout: .zero) {
          verify(name, credentials, &failures, &inconclusive)
        } ?? false
      }
      let needsSecondTry = inconclusive.contains { !state.inconclusive.contains($0) }
      state.inconclusive = inconclusive
      state.nextAttempt =
        state.pending.isEmpty
        ? nil : context.clock.now() + (needsSecondTry ? Self.pauseBeforeSecondTry : Self.pauseAfterFailure)
    }
    self.state.withLock { [state] in $0 = state }
    return [state.nextAttempt, last + Self.interval, rotated.withLock { $0.next() }].compactMap(\.self).min()
  }

  /// Stores the time, so that restarts neither postpone nor repeat a round.
  private func begin(at now: Timestamp, _ credentials: some StoredCredentials) throws -> Timestamp {
    if try credentials.hasCredentials() { try schedule.put(Schedule(last: now)) }
    return now
  }

  /// Tries one credential, even if it was refused.
  package func verifyNow(_ name: String, of credentials: some StoredCredentials) throws {
    let done: Void? = try credentials.rotations.withExclusiveAccess(to: name, timeout: .seconds(30)) {
      guard let report = try credentials.report(ofCredential: name) else { return }
      do { try record(try attempt(name, credentials), in: report) } catch let failure as any AccountFailure {
        throw failure.response
      } catch is UnconfirmedRefusal {
        // The problem lasts.
      }
    }
    if done == nil { throw EngineError.busy("another request is changing this account; try again") }
  }

  /// Returns false if the credential has to be tried again.
  /// - Parameter failures: the systems that have failed in this attempt.
  private func verify(
    _ name: String, _ credentials: some StoredCredentials, _ failures: inout StringSet, _ inconclusive: inout StringSet
  ) -> Bool {
    // These problems are reported already. An unproven password could not be tried at its rotation either.
    let known: [EngineProblem.Kind] =
      [.unverified, .rotation, .outdated] + (credentials.canLockAccounts ? [.refused] : [])
    do {
      guard let report = try credentials.report(ofCredential: name),
        try known.allSatisfy({ try report.reason($0) == nil })
      else { return true }
      let system = try credentials.system(ofCredential: name)
      if failures.contains(system) { return false }
      let verification: Verification
      do { verification = try attempt(name, credentials) } catch is any AccountFailure {
        failures.insert(system)
        context.probes.request(system, isUrgent: true)
        return false
      } catch is UnconfirmedRefusal {
        context.probes.request(system, isUrgent: true)
        return false
      }
      if case .untried = verification {
        if inconclusive.insert(name).inserted { return false }
      } else {
        _ = inconclusive.remove(name)
      }
      // If the result cannot be stored, another try would repeat a refused password.
      try? record(verification, in: report)
      return true
    } catch { return false }
  }

  /// - Throws: an `AccountFailure` if the system is unavailable, or an `UnconfirmedRefusal`.
  private func attempt(_ name: String, _ credentials: some StoredCredentials) throws -> Verification {
    do { return try credentials.tryCredential(name) } catch let failure as any AccountFailure
      where !failure.isUnavailable
    {
      return .wrong(failure.message)
    }
  }

  private func record(_ verification: Verification, in report: RotationReport) throws {
    let reasons: KeyValuePairs<EngineProblem.Kind, String?>
    switch verification {
    case .works, .impossible: reasons = [.refused: nil, .inconclusive: nil, .outdated: nil]
    case _ where try report.reason(.refused) != nil || report.reason(.outdated) != nil: return
    case .untried(let reason): reasons = [.inconclusive: reason]
    case .wrong(let reason), .denied(let reason): reasons = [.refused: reason, .inconclusive: nil]
    }
    try context.storage.transaction { try report.set(reasons, in: &$0) }
    if verification.isRefusal { report.announce(.refused) }
  }
}
