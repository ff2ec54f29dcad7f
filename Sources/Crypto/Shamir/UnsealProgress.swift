internal import Primitives
package import SecretMemory

/// The shares collected for one attempt to restore a key.
package struct UnsealProgress: Sendable {
  package enum Outcome: Sendable, Equatable {
    /// The number of shares so far, fewer than the threshold.
    case progress(Int)
    /// Enough shares. The attempt has ended, whether or not they are correct, and the progress is zero again.
    case complete([SecretBytes])
  }

  package let threshold: Int
  /// Identifies the current attempt; empty if there is none.
  package private(set) var nonce = ""
  private var shares: [SecretBytes] = []

  package init(threshold: Int) { self.threshold = threshold }

  package var progress: Int { shares.count }

  /// Adds a share. `nonce` becomes the identifier if this share starts the attempt. A repeated share has no effect.
  package mutating func add(_ share: SecretBytes, nonce: String) -> Outcome {
    if shares.isEmpty { self.nonce = nonce }
    if !shares.contains(share) { shares.append(share) }
    guard shares.count >= threshold else { return .progress(shares.count) }
    let complete = shares
    reset()
    return .complete(complete)
  }

  package mutating func reset() {
    shares = []
    nonce = ""
  }
}
