package import EngineAPI
package import Primitives
internal import Rotations
internal import StorageAPI

/// Tries each stored credential of a mount after a restore, and withholds it until then.
///
/// The other system has not gone back in time, so it may have a password from after the snapshot. A client can have the
/// last copy of that one, and must not replace it with the dead one.
package final class RestoreVerification: Sendable {
  private struct Check {
    var isTried: Bool = false
    var problem: EngineProblem?
    /// How often the system has worked, but could not try the credential.
    var inconclusiveTries: Int = 0

    var withholds: Bool { inconclusiveTries == 0 }
  }

  private struct State {
    let restore: LastRestore?
    var pending: StringMap<Check>
    var isFinished: Bool
    var rounds: Int = 0
    var nextRound: Timestamp?
  }

  /// Has the ID of the last restore whose credentials have all been tried.
  private static let finishedKey: String = "verified-restore"
  private static let maxInconclusiveTries: Int = 3
  /// How long a request waits for the first try of its credential.
  private static let timeout: TimeSpan = .seconds(10)

  private let context: MountContext
  private let backoff: Backoff
  /// Nil until it is loaded.
  private let state: ConditionLocked<State?> = ConditionLocked(nil)

  /// - Parameter longestPause: between tries. Directories lock an account after many failed logins.
  package init(_ context: MountContext, longestPause: TimeSpan = .seconds(15)) {
    self.context = context
    backoff = Backoff(shortest: .seconds(2), longest: longestPause)
  }

  private func load(_ credentials: some StoredCredentials) throws -> State {
    let restore = context.lastRestore()
    if let known = state.withLock({ $0 }), known.restore == restore { return known }
    let isFinished = try restore.map { try context.storage.get(Self.finishedKey)?.bytes == Array($0.id.utf8) } ?? true
    let names = isFinished ? [] : try credentials.credentialNames()
    let pending = StringMap(names.map { ($0, Check()) }, uniquingKeysWith: { $1 })
    let loaded = State(restore: restore, pending: pending, isFinished: isFinished)
    return state.update { state in
      if state == nil || state?.restore != restore { state = loaded }
      return state ?? loaded
    }
  }

  package var problems: [EngineProblem] {
    state.withLock { $0?.pending.values.compactMap(\.problem) ?? [] }.sorted { $0.name < $1.name }
  }

  // MARK: Serving

  /// Throws if the credential is dead, or may be. Call it before reading the credential: it can wait for a rotation.
  package func requireWorking(_ name: String, of credentials: some StoredCredentials) throws {
    guard try load(credentials).restore != nil else { return }
    _ = state.wait(atMost: Self.timeout) { $0?.pending[name]?.isTried == false ? nil : true }
    if let reason = try credentials.report(ofCredential: name)?.reason(.outdated) {
      throw EngineError.list(status: 500, ["the stored credential is from before a restore, and is dead: \(reason)"])
    }
    if state.withLock({ $0?.pending[name]?.withholds }) == true {
      let system = try credentials.system(ofCredential: name)
      credentials.noteWithheldCredential(in: system)
      context.probes.noteFailure(system)
      let text = "the stored credential is from before a restore, and could not be tried yet: see `coffer doctor`"
      throw EngineError.list(status: 500, [text])
    }
  }

  /// Call it when a credential has been replaced or deleted.
  package func settle(_ name: String) { state.update { $0?.pending[name] = nil } }

  // MARK: Trying

  /// Tries the credentials that are due. Returns when to call it again.
  package func run(_ credentials: some StoredCredentials, now: Timestamp) throws -> Timestamp? {
    let known = try load(credentials)
    guard let restore = known.restore, !known.isFinished else { return nil }
    if let next = known.nextRound, now < next, next - now <= .minutes(5) { return next }
    if known.rounds == 0 { try credentials.noteRestore() }
    var failures: StringMap<String> = [:]
    for name in known.pending.keys.sorted() {
      _ = credentials.rotations.withExclusiveAccess(to: name, timeout: .zero) {
        verify(name, credentials, restore, failures: &failures)
      }
    }
    // A pause has begun or ended meanwhile.
    guard state.withLock({ $0?.restore }) == restore else { return now }
    guard state.withLock({ $0?.pending.isEmpty == true }) else {
      let next = context.clock.now() + backoff.pause(afterFailures: known.rounds + 1)
      state.update {
        $0?.rounds += 1
        $0?.nextRound = next
      }
      return next
    }
    try context.storage.put(Self.finishedKey, Array(restore.id.utf8))
    state.update { if $0?.restore == restore { $0?.isFinished = true } }
    return nil
  }

  /// - Parameter failures: why systems have failed in this round.
  private func verify(
    _ name: String, _ credentials: some StoredCredentials, _ restore: LastRestore, failures: inout StringMap<String>
  ) {
    guard state.withLock({ $0?.pending[name] }) != nil else { return }
    var title = name
    do {
      guard let report = try credentials.report(ofCredential: name) else { return settle(name) }
      title = report.name
      // Its rotation could not log in with it either.
      if try report.reason(.unverified) != nil { return settle(name) }
      // A password that was refused before the snapshot is not sent again.
      if credentials.canLockAccounts, let reason = try report.reason(.refused) {
        try context.storage.transaction { try report.set([.refused: nil, .outdated: reason], in: &$0) }
      }
      if try report.reason(.outdated) == nil {
        let system = try credentials.system(ofCredential: name)
        if let reason = failures[system] { return postpone(name, title, reason) }
        let verification: Verification
        do { verification = try credentials.tryCredential(name) } catch let failure as any AccountFailure {
          if failure.isUnavailable {
            failures[system] = failure.message
            context.probes.request(system, isUrgent: true)
          }
          throw failure
        } catch let refusal as UnconfirmedRefusal {
          context.probes.request(system, isUrgent: true)
          return postpone(name, title, refusal.message)
        }
        switch verification {
        case .works, .impossible: return settle(name)
        case .untried(let reason):
          postpone(name, title, reason, isInconclusive: true)
          guard state.withLock({ $0?.pending[name] }) == nil else { return }
          return try context.storage.transaction { try report.set([.inconclusive: reason], in: &$0) }
        case .wrong(let reason), .denied(let reason):
          try context.storage.transaction { try report.set([.outdated: reason], in: &$0) }
          report.announce(.outdated)
        }
      }
      if restore.isOriginalGone {
        // The credential stays pending, so a later round replaces it.
        if context.withholdsWork() { return }
        try credentials.replaceCredential(name)
      }
      settle(name)
    } catch {
      postpone(name, title, (error as? any AccountFailure)?.message ?? (error as? EngineError)?.description ?? "")
    }
  }

  private func postpone(_ name: String, _ title: String, _ reason: String, isInconclusive: Bool = false) {
    state.update { state in
      guard var check = state?.pending[name] else { return }
      check.isTried = true
      check.problem = isInconclusive ? nil : EngineProblem(.unchecked, of: title, error: reason)
      if isInconclusive { check.inconclusiveTries += 1 }
      state?.pending[name] = check.inconclusiveTries < Self.maxInconclusiveTries ? check : nil
    }
  }
}
