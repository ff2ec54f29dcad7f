internal import Primitives
internal import SecretMemory

/// What the node remembers between the steps of an unsealing. `Lifecycle` clears it.
final class PendingUnsealing: Sendable {
  /// The shares that people have entered to unseal.
  private let attempt: Locked<UnsealAttempt> = Locked(UnsealAttempt())
  /// When a node of a cluster tries to unseal itself again, because the cluster has got another root key or seal. Nil
  /// if there is no reason to.
  let retry: Locked<Timestamp?> = Locked(nil)
  let sealChange: Locked<ApprovedSealChange?> = Locked(nil)

  var status: (progress: Int, nonce: String) { attempt.withLock { ($0.progress, $0.nonce) } }

  /// See `UnsealAttempt.add`.
  func add(_ share: SecretBytes, thresholds: [Int], random: RandomSource) -> UnsealAttempt.Step? {
    attempt.withLock { $0.add(share, nonce: random.uuid(), thresholds: thresholds) }
  }

  func forgetShares() { attempt.withLock { $0 = UnsealAttempt() } }
}
