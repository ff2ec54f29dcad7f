package import EngineAPI
package import Primitives
internal import Rotations
internal import StorageAPI

/// Tries each stored credential of a mount once a day.
///
/// It only reports, because an administrator may have changed the credential on purpose. A refused credential is not
/// tried again before the next day, because failed logins can lock its account.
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
    var nextAttempt: Timestamp?
  }

  private static let interval: TimeSpan = .hours(24)
  private static let pauseAfterFailure: TimeSpan = .minutes(15)

  private let context: MountContext
  private let schedule: StoredRecord<Schedule>
  private let state: Locked<State> = Locked(State())

  package init(_ context: MountContext) {
    self.context = context
    schedule = StoredRecord(context.storage, "daily-verification")
  }

  /// Tries the credentials that are due. Returns when to call it again.
  package func run(
    _ credentials: some StoredCredentials, _ rotations: PasswordRotations, now: Timestamp
  ) throws -> Timestamp? {
    guard context.verifiesCredentials else { return nil }
    var state = self.state.withLock { $0 }
    var last = try state.last ?? schedule.get()?.last ?? begin(at: now, credentials)
    if now >= last + Self.interval || last.isAhead(of: now) {
      last = try begin(at: now, credentials)
      state.pending = try credentials.credentialNames()
      state.nextAttempt = now
    }
    state.last = last
    if let next = state.nextAttempt, next <= now {
      var failures: StringSet = []
      state.pending.removeAll { name in
        rotations.withExclusiveAccess(to: name, timeout: .zero) { verify(name, credentials, &failures) } ?? true
      }
      state.nextAttempt = state.pending.isEmpty ? nil : context.clock.now() + Self.pauseAfterFailure
    }
    self.state.withLock { [state] in $0 = state }
    return min(state.nextAttempt ?? last + Self.interval, last + Self.interval)
  }

  /// Stores the time, so that restarts neither postpone nor repeat a round.
  private func begin(at now: Timestamp, _ credentials: some StoredCredentials) throws -> Timestamp {
    if try credentials.hasCredentials() { try schedule.put(Schedule(last: now)) }
    return now
  }

  /// Returns false if the credential has to be tried again.
  /// - Parameter failures: the systems that have failed in this attempt.
  private func verify(_ name: String, _ credentials: some StoredCredentials, _ failures: inout StringSet)
    -> Bool
  {
    do {
      // These problems are reported already. An unproven password could not be tried at its rotation either.
      guard let report = try credentials.report(ofCredential: name),
        try [.unverified, .rotation, .outdated].allSatisfy({ try report.reason($0) == nil })
      else { return true }
      let system = try credentials.system(ofCredential: name)
      if failures.contains(system) { return false }
      let refusal: String?
      do {
        switch try credentials.tryCredential(name) {
        case .works, .impossible: refusal = nil
        case .untried: return true
        case .wrong(let reason), .denied(let reason): refusal = reason
        }
      } catch let failure as any AccountFailure {
        if failure.isUnavailable {
          failures.insert(system)
          context.probes.request(system, isUrgent: true)
          return false
        }
        refusal = failure.message
      }
      let isNew = try refusal != nil && report.reason(.refused) == nil
      try context.storage.transaction { try report.set([.refused: refusal], in: &$0) }
      if isNew { report.announce(.refused) }
      return true
    } catch { return false }
  }
}
