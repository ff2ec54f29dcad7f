internal import FieldCopies
internal import Primitives

/// Counts the writes that files of `config apply` could disagree with.
///
/// KV secrets are counted apart from other objects, because clients write them all the time, and files name few of
/// them. So a watch can ask which secrets have changed, and leave out its comparison.
package final class ConfigurationRevision: Sendable {
  private struct Counts {
    var objects: UInt64 = 0
    var secrets: UInt64 = 0
    /// For each `SecretBucket`, the value of `secrets` after its last write.
    var buckets = [UInt64](repeating: 0, count: SecretBucket.count)
  }

  /// It differs for each leader and after each restore, so that a revision never repeats.
  private let epoch: String
  private let counts = Locked(Counts())

  init(random: RandomSource) { epoch = Hex.encode(random.bytes(8)) }

  /// Call it after a request that may have changed any object.
  func noteWrite() { counts.withLock { $0.objects &+= 1 } }

  /// Call it after a request that may have changed the KV secret with this path in its mount, and nothing else.
  func noteWrite(ofSecret path: String) {
    let bucket = SecretBucket.of(path)
    counts.withLock { counts in
      counts.secrets &+= 1
      counts.buckets[bucket] = counts.secrets
    }
  }

  /// - Returns: the revision, and the buckets of the secrets that were written after the revision `earlier`. These are
  ///   nil if anything else may have changed since then.
  package func current(since earlier: String) -> (revision: String, buckets: [Int]?) {
    let counts = counts.withLock { $0 }
    let prefix = "\(epoch)-\(counts.objects)-"
    let known = earlier.after(prefix: prefix).flatMap { UInt64($0) }
    return (
      prefix + String(counts.secrets), known.map { n in counts.buckets.indices.filter { counts.buckets[$0] > n } }
    )
  }
}
