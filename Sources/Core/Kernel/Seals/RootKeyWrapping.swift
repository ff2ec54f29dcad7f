internal import Barrier
internal import Primitives
internal import SealAPI
internal import SecretMemory
internal import ServerMetrics
internal import ServerProblems
internal import StorageAPI

/// The result of the last check of the wrapped root key, for operators.
struct WrappingReport: Sendable {
  /// Their causes are public, because the status shows them.
  var warnings: [ServerProblem] = []
  /// When to retry after an error; nil if there was none.
  var retry: Timestamp?
  /// The time of this report.
  var checked: Timestamp?
  /// When people last verified seals and keys.
  var verified: Timestamp?

  mutating func warn(_ subject: String, kind: ProblemKind = .keys, _ text: String) {
    warnings.append(ServerProblem(kind, text, of: subject))
  }
}

/// Keeps the root key wrapped by the current keys of all seals while the node is active, and tells operators what they
/// have to do.
final class RootKeyWrapping: NodePart {
  private static let retryInterval = TimeSpan.minutes(1)
  /// Seals are tried so often while the node runs, so that operators learn about a lost one before the next start.
  private static let checkInterval = TimeSpan.minutes(10)

  let context: NodeContext
  private let sealStore: SealStore
  private let lifecycle: Lifecycle
  private let keySets: UnsealKeyStore
  private let wrappings: Locked<WrappingReport> = Locked(WrappingReport())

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
    guard lifecycle.state != nil, !seals.isEmpty, let checked = wrappings.withLock({ $0.checked }),
      now >= checked + Self.checkInterval
    else { return }
    checkSeals()
  }

  func checkSeals() {
    let seals = composition.seals.automatic
    if seals.isEmpty { return }
    // A seal learns here that its system encrypts with a new key. Errors appear again below.
    for named in seals { try? named.seal.check() }
    update()
  }

  var lastReport: WrappingReport { wrappings.withLock { $0 } }

  /// Notes that people have verified seals and keys.
  func noteVerification(at now: Timestamp, foundProblem: Bool) {
    wrappings.withLock { wrappings in
      wrappings.verified = now
      // The warnings of `status` should not wait for the next regular check.
      if foundProblem { wrappings.retry = now }
    }
  }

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

  /// Wraps the root key again if a seal's key was replaced, and stores the configuration in its current format. The
  /// node continues to work after an error.
  func update() {
    var report = WrappingReport()
    report.checked = composition.clock.now()
    do {
      guard let state = lifecycle.state else { return }
      try keySets.activatePending(state)
      guard let stored = try sealStore.configuration() else { return }
      let next = updated(stored.value, rootKey: try state.barrier.currentRootKey, &report)
      let batch = stored.replacing(with: next)
      if next.bytes != stored.bytes {
        _ = try state.barrier.commit(batch)
        state.snapshotScheduler.workers.wake()
        for seal in next.seals where !stored.value.seals.contains(seal) {
          log.info("wrapped the root key again", [("seal", seal.name), ("key", seal.key.keyID)])
        }
      }
      addAdvice(about: next, to: &report)
      report.verified = try VerificationRecord(in: state.barrier).time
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
    } catch {
      report.warn("root-key", "the wrapped root key could not be stored: keep all keys of the seals")
      report.retry = composition.clock.now() + Self.retryInterval
      log.error("cannot store the wrapped root key; will retry", [("error", "\(error)")])
    }
    // This runs often, so repeated warnings are not logged again.
    let known = wrappings.withLock { wrappings in
      defer { wrappings = report }
      return wrappings.warnings
    }
    for warning in report.warnings where !known.contains(warning) { log.warn("\(warning.cause)") }
  }

  private func updated(
    _ configuration: SealConfiguration, rootKey: SecretBytes, _ report: inout WrappingReport
  ) -> SealConfiguration {
    var next = configuration
    let isOnlyWay = configuration.seals.count == 1 && configuration.keySets.isEmpty
    for (at, wrapped) in configuration.seals.enumerated() {
      guard let (named, isDisabled) = composition.seals.owner(of: wrapped), !isDisabled else { continue }
      next.seals[at].name = named.name
      guard named.seal.isRewrapDue(wrapped.key) else {
        check(named, wrapped, rootKey: rootKey, isOnlyWay: isOnlyWay, &report)
        continue
      }
      do throws(SealError) {
        // Give the root key only to seals that had it before. Otherwise a changed configuration could add a seal.
        guard try named.seal.unwrap(wrapped.key) == rootKey else { throw .refused("it wrapped another root key") }
        next.seals[at].key = try named.seal.wrap(rootKey)
      } catch {
        report.warn(
          "not-rewrapped/" + named.name,
          "the seal \"\(named.name)\" did not wrap the root key with its new key: "
            + "keep the key \"\(wrapped.key.keyID)\"")
        report.retry = composition.clock.now() + Self.retryInterval
        log.error("a seal could not wrap the root key again", [("seal", named.name), ("error", "\(error)")])
      }
    }
    return next
  }

  /// Checks that the seal can unwrap the root key. Operators rely on each seal in case another one is lost, so they
  /// must learn about a broken seal early.
  /// - Parameter isOnlyWay: whether nothing else can unseal the node. Then only its memory may still have the root key.
  private func check(
    _ named: NamedSeal, _ wrapped: SealedRootKey, rootKey: SecretBytes, isOnlyWay: Bool, _ report: inout WrappingReport
  ) {
    do throws(SealError) {
      guard try named.seal.unwrap(wrapped.key) == rootKey else { throw .refused("it wrapped another root key") }
      sealStore.note(named, failed: false)
    } catch {
      sealStore.note(named, failed: true)
      // Everybody can read the warnings. The reason may contain file names, so it is only in the log.
      let subject = composition.seals.automatic.count > 1 ? named.name : ""
      if case .unavailable = error {
        report.warn(
          subject, kind: .sealFailing,
          "the seal \"\(named.name)\" cannot be reached, the server's log says why: this node works on, but cannot "
            + "unseal itself with this seal")
      } else {
        let advice =
          isOnlyWay
          ? "do not restart it before the key is back, or `operator unseal-keys add` has created another way to unseal"
          : "correct its key and restart, or let `operator rekey` wrap the root key with the present one"
        report.warn(
          subject, kind: .sealFailing,
          "the seal \"\(named.name)\" cannot open this node, the server's log says why: \(advice)")
      }
      report.retry = composition.clock.now() + Self.retryInterval
      log.error("a seal could not unwrap the root key", [("seal", named.name), ("error", "\(error)")])
    }
  }

  /// The remaining tasks for the operator.
  private func addAdvice(about configuration: SealConfiguration, to report: inout WrappingReport) {
    let seals = composition.seals
    for wrapped in configuration.seals {
      guard let (named, isDisabled) = seals.owner(of: wrapped), !isDisabled else {
        report.warn(
          "unused-seal/" + wrapped.name,
          "the seal \"\(wrapped.name)\", which is not in use, can still open this node: `operator rekey` ends that")
        continue
      }
      if let previous = named.seal.previousKeyID, !named.seal.isRewrapDue(wrapped.key) {
        report.warn(
          "previous-key/" + named.name,
          "the seal \"\(named.name)\" no longer needs the key \"\(previous)\": remove it from the configuration")
      }
    }
    let usable = configuration.seals.compactMap { seals.owner(of: $0)?.seal.name }
    for named in seals.automatic where !usable.contains(named.name) {
      report.warn(
        "new-seal/" + named.name, "the seal \"\(named.name)\" cannot open this node yet: `operator rekey` adds it")
    }
  }
}
