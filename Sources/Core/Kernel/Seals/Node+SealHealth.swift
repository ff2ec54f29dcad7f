package import Primitives
internal import SealAPI

/// Whether a seal of the configuration works.
package struct SealHealth: Sendable {
  package var name: String
  package var isDisabled = false
  /// When the seal began to fail; nil if it works.
  package var failingSince: Timestamp?
}

extension Node {
  /// Seals are tried so often while the node runs, so that operators learn about a lost one before the next start.
  private static let checkInterval = TimeSpan.minutes(10)

  /// The health of each seal as of its last use. Does not call the seals.
  package var sealHealth: [SealHealth] {
    let (seals, failing) = (composition.seals, wrappings.withLock { $0.failing })
    if !seals.isAutomatic && seals.disabled.isEmpty { return [SealHealth(name: seals.type)] }
    return seals.automatic.map { SealHealth(name: $0.name, failingSince: failing[$0.name]) }
      + seals.disabled.map { SealHealth(name: $0.name, isDisabled: true) }
  }

  /// Regular tasks of the seals, also on a sealed node.
  func maintainSeals() {
    let seals = composition.seals.automatic
    for named in seals { named.seal.maintain() }
    let now = composition.clock.now()
    let longest = wrappings.withLock { $0.failing }.values.map { now - $0 }.max() ?? .zero
    composition.metrics.gauge("vault.seal.unreachable.time").set(Double(longest.nanoseconds) / 1_000_000)
    guard state != nil, !seals.isEmpty, let checked = wrappings.withLock({ $0.checked }),
      now >= checked + Self.checkInterval
    else { return }
    // A seal learns here that its system encrypts with a new key. Errors appear again below.
    for named in seals { try? named.seal.check() }
    updateWrappings()
  }

  /// Notes whether a call of a seal succeeded.
  func note(_ seal: NamedSeal, failed: Bool) {
    let now = composition.clock.now()
    wrappings.withLock { $0.failing[seal.name] = failed ? $0.failing[seal.name] ?? now : nil }
  }
}
