internal import EngineAPI
internal import Primitives
import SecretMemory
internal import Shamir

/// The key shares that people have entered for one operation. Each share counts once.
struct ShareCollection: Sendable {
  enum Outcome: Sendable, Equatable {
    /// This share was entered before.
    case repeated
    /// The number of shares, which is less than the threshold.
    case progress(Int)
    /// All needed shares. The collection is now empty.
    case complete([SecretBytes])
  }

  private var shares: UnsealProgress

  init(threshold: Int) { shares = UnsealProgress(threshold: threshold) }

  var progress: Int { shares.progress }
  var threshold: Int { shares.threshold }

  mutating func add(_ share: SecretBytes) -> Outcome {
    let before = shares.progress
    switch shares.add(share, nonce: "") {
    case .progress(let count): return count == before ? .repeated : .progress(count)
    case .complete(let shares): return .complete(shares)
    }
  }

  /// Checks the length of a share.
  static func check(_ share: SecretBytes) throws(EngineError) {
    if share.count < 16 { throw .invalid("invalid key: key is shorter than minimum 16 bytes") }
    if share.count > 33 { throw .invalid("invalid key: key is longer than maximum 33 bytes") }
  }
}
