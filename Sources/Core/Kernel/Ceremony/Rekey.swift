internal import EngineAPI
internal import Primitives
internal import SecretMemory

/// The key that gets new shares.
package enum RekeyTarget: Sendable, Hashable {
  /// The unseal key. If the node has an automatic seal, only the root key is replaced.
  case barrier
  case recovery

  var backupKey: String { self == .barrier ? StoragePaths.unsealShareBackup : StoragePaths.recoveryShareBackup }
}

/// Replaces a key with the approval of its current shares. When enough shares are there, a new key is generated. It
/// becomes active immediately or, if verification was requested, after enough of its own shares have been entered.
struct Rekey: Sendable {
  struct Plan: Sendable {
    var shares: ShareConfiguration
    var requiresVerification = false
    /// The holders of the new shares; none if the response contains the shares unencrypted.
    var recipients = PGPRecipients.none
    var backup = false
    /// Whether new recovery keys can also unseal; nil to keep what the current ones can do.
    var recoveryUnseals: Bool?
  }

  /// A new key that is not active yet.
  struct Candidate: Sendable {
    var key: SecretBytes
    var shares: [SecretBytes]
  }

  private enum Stage: Sendable {
    case collecting(ShareCollection)
    case verifying(Candidate, nonce: String, ShareCollection)
  }

  let nonce: String
  let plan: Plan
  let started: Timestamp
  let required: Int
  private var stage: Stage

  /// After this time, an operation can be cancelled without its nonce.
  static let nonceOptionalAfter = TimeSpan.minutes(10)

  init(nonce: String, plan: Plan, required: Int, started: Timestamp) {
    self.nonce = nonce
    self.plan = plan
    self.required = required
    self.started = started
    stage = .collecting(ShareCollection(threshold: required))
  }

  /// The number of shares in the current stage.
  var progress: Int {
    switch stage {
    case .collecting(let shares): shares.progress
    case .verifying(_, _, let shares): shares.progress
    }
  }

  /// Nil until the verification starts.
  var verificationNonce: String? {
    if case .verifying(_, let nonce, _) = stage { nonce } else { nil }
  }

  func mayBeCancelled(nonce suppliedNonce: String, now: Timestamp) -> Bool {
    if suppliedNonce.isEmpty { return now - started >= Self.nonceOptionalAfter }
    return constantTimeEqual(suppliedNonce, nonce)
  }

  /// Returns the current shares if this was the last one needed, otherwise nil.
  mutating func add(_ share: SecretBytes, nonce suppliedNonce: String) throws(EngineError) -> [SecretBytes]? {
    guard case .collecting(var shares) = stage else {
      throw .invalid(
        "rekey operation already finished; verification must be performed; nonce for the verification operation is "
          + "\"\(verificationNonce ?? "")\"")
    }
    guard constantTimeEqual(suppliedNonce, nonce) else {
      throw .invalid("incorrect nonce supplied; nonce for this rekey operation is \"\(nonce)\"")
    }
    defer { stage = .collecting(shares) }
    switch shares.add(share) {
    case .repeated: throw .invalid("given key has already been provided during this generation operation")
    case .progress: return nil
    case .complete(let complete): return complete
    }
  }

  mutating func verify(_ candidate: Candidate, nonce: String) {
    stage = .verifying(candidate, nonce: nonce, ShareCollection(threshold: plan.shares.threshold))
  }

  /// Restarts the verification with the same new key.
  mutating func restartVerification(nonce: String) {
    if case .verifying(let candidate, _, _) = stage { verify(candidate, nonce: nonce) }
  }

  /// Adds one of the new shares. Returns the new key if enough shares are there, otherwise nil.
  mutating func addNewShare(_ share: SecretBytes, nonce suppliedNonce: String) throws(EngineError) -> Candidate? {
    guard case .verifying(let candidate, let nonce, var shares) = stage else {
      throw .invalid("no rekey verification in progress")
    }
    guard constantTimeEqual(suppliedNonce, nonce) else {
      throw .invalid("incorrect nonce supplied; nonce for this verify operation is \"\(nonce)\"")
    }
    defer { stage = .verifying(candidate, nonce: nonce, shares) }
    switch shares.add(share) {
    case .repeated: throw .invalid("given key has already been provided during this verify operation")
    case .progress: return nil
    case .complete(let complete):
      guard let key = try? Shares.combine(complete), key == candidate.key else {
        throw .invalid("rekey verification failed; incorrect key shares supplied")
      }
      return candidate
    }
  }
}
