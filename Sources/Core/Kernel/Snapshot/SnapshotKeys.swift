internal import Primitives
internal import SealAPI
package import SecretMemory

/// The keys that were tried do not open a snapshot. Another attempt would not help.
package struct WrongSnapshotKey: Error, CustomStringConvertible {
  package let description: String
}

/// What somebody has to open snapshots: seals, unseal keys, or nothing.
package struct SnapshotKeys: Sendable {
  private let seals: ConfiguredSeals
  package var shares: [SecretBytes] = []

  package init(seals: ConfiguredSeals) { self.seals = seals }

  /// Nil if there is nothing to try, because people enter their keys after the restore.
  /// - Throws: `WrongSnapshotKey`, and `SealError` if a seal does not respond.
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
