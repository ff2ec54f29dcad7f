internal import Primitives
internal import SealAPI
package import SecretMemory

/// The error for keys that do not open a snapshot. It is not transient, so a retry would not help.
package struct WrongSnapshotKey: Error, CustomStringConvertible {
  package let description: String
}

/// The keys that are available for opening snapshots: automatic seals, unseal keys, or none.
package struct SnapshotKeys: Sendable {
  private let seals: ConfiguredSeals
  package var shares: [SecretBytes] = []

  package init(seals: ConfiguredSeals) { self.seals = seals }

  /// Unwraps a snapshot's root key with the available unseal keys or seals. Returns nil if there is no key to try,
  /// because people enter their unseal keys after the restore.
  /// - Throws: `WrongSnapshotKey`, or `SealError` if a seal does not respond.
  func rootKey(of configuration: SealConfiguration) throws -> SecretBytes? {
    for set in configuration.keySets where shares.count >= set.shares.threshold {
      let key = try? Shares.combine(Array(shares.prefix(set.shares.threshold)))
      if let rootKey = key.flatMap({ try? set.unwrap(with: $0, seals) }) { return rootKey }
    }
    if !shares.isEmpty { throw WrongSnapshotKey(description: "these are not its unseal keys") }
    var failures: [SealError] = []
    for (named, wrapped) in seals.usable(configuration.seals, old: true) {
      do throws(SealError) { return try named.seal.unwrap(wrapped.key) } catch { failures.append(error) }
    }
    for case .unavailable(let text) in failures { throw SealError.unavailable(text) }
    guard seals.isAutomatic, !configuration.seals.isEmpty else { return nil }
    throw WrongSnapshotKey(description: failures.first?.description ?? "another seal has wrapped its root key")
  }
}
