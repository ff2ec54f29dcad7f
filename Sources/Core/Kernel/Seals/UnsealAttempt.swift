internal import Primitives
internal import SecretMemory

/// The shares that people have entered to unseal the node.
///
/// A share does not say to which key it belongs, and a node can have several sets of keys. Therefore each key is tried
/// with the most recent shares, as many as it needs. The attempt has failed when there were enough shares for every
/// key.
struct UnsealAttempt: Sendable {
  struct Step {
    fileprivate let shares: [SecretBytes]
    /// True if there are enough shares for every key.
    let isLast: Bool

    /// Nil if there are not enough shares yet.
    func shares(forThreshold threshold: Int) -> [SecretBytes]? {
      threshold > 0 && shares.count >= threshold ? shares.suffix(threshold) : nil
    }
  }

  /// Identifies the current attempt; empty if there is none.
  private(set) var nonce = ""
  private var shares: [SecretBytes] = []

  var progress: Int { shares.count }

  /// - Parameters:
  ///   - nonce: identifies the attempt if this is its first share.
  ///   - thresholds: the number of shares that each key needs.
  /// - Returns: nil for a share that was entered before.
  mutating func add(_ share: SecretBytes, nonce: String, thresholds: [Int]) -> Step? {
    if shares.contains(share) { return nil }
    if shares.isEmpty { self.nonce = nonce }
    shares.append(share)
    let step = Step(shares: shares, isLast: shares.count >= thresholds.max() ?? 0)
    if step.isLast { self = UnsealAttempt() }
    return step
  }
}
