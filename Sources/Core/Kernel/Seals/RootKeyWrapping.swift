internal import Barrier
internal import EngineAPI
internal import Primitives
internal import SealAPI
internal import SecretMemory
internal import ServerMetrics
internal import ServerProblems
internal import StorageAPI

/// Keeps the root key wrapped by the current keys of all seals while the node is active, and tells operators what they
/// have to do. Checks may overlap, because one that waits for a seal must not block the others.
final class RootKeyWrapping: NodePart {
  private static let retryInterval = TimeSpan.minutes(1)
  /// Seals are tried so often while the node runs, so that operators learn about a lost one before the next start.
  private static let checkInterval = TimeSpan.minutes(10)
  private static let maxAttempts: Int = 3

  let context: NodeContext
  let firstCheck: BackgroundJob = BackgroundJob()
  let standbyCheck: StandbySealCheck = StandbySealCheck()
  private let sealStore: SealStore
  private let lifecycle: Lifecycle
  private let keySets: UnsealKeyStore
  private let wrappings: Locked<WrappingReport> = Locked(WrappingReport())
  private let begunChecks: Locked<Int> = Locked(0)

  init(context: NodeContext, sealStore: SealStore, lifecycle: Lifecycle, keySets: UnsealKeyStore) {
    self.context = context
    self.sealStore = sealStore
    self.lifecycle = lifecycle
    self.keySets = keySets
  }

  /// Regular tasks of the seals, also on a sealed node.
  func maintainSeals() {
    let seals = composition.seals.automatic
    for named in seals { named.seal.maintain() }
    let now = composition.clock.now()
    let longest = sealStore.longestFailure(now: now)
    composition.metrics.gauge("vault.seal.unreachable.time").set(Double(longest.nanoseconds) / 1_000_000)
    if lifecycle.standby == nil {
      standbyCheck.reset()
    } else if let stored = try? sealStore.configuration() {
      standbyCheck.run(stored, composition.seals)
    }
    // A standby rewraps nothing, so a check is due as soon as it leads.
    guard lifecycle.state != nil else { return wrappings.withLock { $0.checked = nil } }
    guard let checked = lastReport.checked else {
      update()
      return
    }
    if now >= checked + Self.checkInterval { checkSeals() }
  }

  func checkSeals() {
    if composition.seals.isAutomatic { update() }
  }

  /// The node serves without waiting for this check, unless no other system is involved.
  func checkAfterUnsealing() {
    if composition.seals.automatic.allSatisfy({ $0.seal.type == "static" }) {
      update()
    } else {
      firstCheck.run(atMost: .zero) { [self] in _ = update() }
    }
  }

  var lastReport: WrappingReport { wrappings.withLock { $0 } }

  /// Notes that people have verified seals and keys.
  func noteVerification(at now: Timestamp) { wrappings.withLock { $0.verified = now } }

  func timeHasChanged(to now: Timestamp) {
    wrappings.withLock { report in
      report.checked = report.checked.map { min($0, now) }
      report.retry = report.retry.map { min($0, now) }
    }
  }

  /// Retries after an error.
  func retryIfDue() {
    guard let retry = wrappings.withLock({ $0.retry }), composition.clock.now() >= retry else { return }
    update()
  }

  /// Checks each seal, wraps the root key again if a seal's key was replaced, and stores the configuration in its
  /// current format. The node continues to work after an error.
  /// - Returns: the checks of the seals; nil if their result could not be stored.
  @discardableResult
  func update() -> [SealCheck]? {
    guard let state = lifecycle.state else { return nil }
    var report = WrappingReport()
    report.checked = composition.clock.now()
    report.number = begunChecks.withLock { count in
      count += 1
      return count
    }
    var checks: [SealCheck]?
    do {
      try keySets.activatePending(state)
      checks = try rewrap(state, &report)
      report.verified = try VerificationRecord(in: state.barrier).time
      try addPendingKeys(state, to: &report)
    } catch {
      // The node stops, was sealed or has lost the leadership, and its successor checks the seals.
      guard lifecycle.state === state, !composition.seals.areCallsAbandoned else { return nil }
      report.warn("root-key", "the wrapped root key could not be stored: keep all keys of the seals")
      report.retry = composition.clock.now() + Self.retryInterval
      log.error("cannot store the wrapped root key; will retry", [("error", "\(error)")])
    }
    // This runs often, so repeated warnings are not logged again.
    let known = wrappings.withLock { [report] wrappings in
      guard report.number > wrappings.number else { return report.warnings }
      let former = exchange(&wrappings, with: report)
      wrappings.verified = [former.verified, report.verified].compactMap { $0 }.max()
      return former.warnings
    }
    for warning in report.warnings where !known.contains(warning) { log.warn("\(warning.cause)") }
    return checks
  }

  /// The seals with which a new root key stays readable for every node that can read the stored one.
  func sealsInUse(_ configuration: SealConfiguration, rootKey: SecretBytes) -> ConfiguredSeals {
    var seals = composition.seals
    guard seals.automatic.contains(where: { $0.overridden != nil }) else { return seals }
    let checks = check(configuration, rootKey: rootKey).checks
    seals.automatic = seals.automatic.map { named in
      let check = checks.first { $0.named.name == named.name && $0.isOverridden }
      return check.map { NamedSeal(name: named.name, seal: $0.sealInUse) } ?? named
    }
    return seals
  }

  private func rewrap(_ state: ActiveState, _ report: inout WrappingReport) throws -> [SealCheck] {
    for _ in 0..<Self.maxAttempts {
      guard let stored = try sealStore.configuration() else { return [] }
      let rootKey = try state.barrier.currentRootKey
      let (checks, next) = check(stored.value, rootKey: rootKey)
      if composition.seals.areCallsAbandoned { throw Failures.sealed }
      // A rekey or another check has replaced what this one has tried.
      guard try sealStore.configuration()?.index == stored.index else { continue }
      do {
        if next.bytes != stored.bytes { try store(next, replacing: stored, state) }
      } catch StoreError.conflict {
        continue
      } catch {
        note(checks, stored.value, in: &report)
        throw error
      }
      note(checks, next, in: &report)
      report.addKeys(of: checks, rootKey: rootKey)
      report.addAdvice(about: next, composition.seals, checks: checks)
      return checks
    }
    throw StoreError.conflict
  }

  private func check(
    _ configuration: SealConfiguration, rootKey: SecretBytes
  ) -> (checks: [SealCheck], next: SealConfiguration) {
    var next = configuration
    var checks: [SealCheck] = []
    for (at, wrapped) in configuration.seals.enumerated() {
      guard let (named, isDisabled) = composition.seals.owner(of: wrapped), !isDisabled else { continue }
      let check = SealCheck(named, wrapped, rootKey: rootKey)
      next.seals[at] = check.wrapped
      checks.append(check)
    }
    return (checks, next)
  }

  private func store(_ next: SealConfiguration, replacing stored: StoredSealConfiguration, _ state: ActiveState) throws
  {
    _ = try state.barrier.commit(stored.replacing(with: next))
    // Each schedule now takes a snapshot that needs no old key.
    state.backups.wake()
    for seal in next.seals where !stored.value.seals.contains(seal) {
      log.info("wrapped the root key again", [("seal", seal.name), ("key", seal.key.keyID)])
    }
  }

  private func note(_ checks: [SealCheck], _ configuration: SealConfiguration, in report: inout WrappingReport) {
    report.addFailures(of: checks, configuration, composition.seals)
    for check in checks {
      sealStore.note(check.named, failed: check.failure != nil)
      guard let error = check.version.error else { continue }
      report.retry = composition.clock.now() + Self.retryInterval
      let fields = [("seal", check.named.name), ("error", "\(error)")]
      if check.failure == nil {
        log.error("a seal could not wrap the root key with its current key", fields)
      } else {
        log.error("a seal could not unwrap the root key", fields)
      }
    }
  }

  private func addPendingKeys(_ state: ActiveState, to report: inout WrappingReport) throws {
    let pending = try keySets.pending(state.barrier)
    composition.metrics.gauge("vault.core.unseal_keys.waiting").set(Double(pending.count))
    for (name, record) in pending {
      guard let countsFrom = record.countsFrom else { continue }
      report.warn(
        "new-keys/" + name,
        "new unseal keys \"\(name)\" count from \(countsFrom.rfc3339): "
          + "any holder of a present share can stop them with `operator unseal-keys stop`")
      report.retry = min(report.retry ?? countsFrom, countsFrom)
    }
  }
}
