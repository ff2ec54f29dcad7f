internal import EngineAPI
internal import Primitives
internal import SecretMemory

/// An operation that adds or removes a set of unseal keys with the shares of another key.
struct UnsealKeyChange: Sendable {
  enum Action: Sendable {
    case add(ShareConfiguration)
    case remove
  }

  let nonce: String
  let name: String
  let action: Action
  /// The set whose shares approve the change; nil for the recovery key.
  let approver: String?
  private var shares: ShareCollection

  init(nonce: String, name: String, action: Action, approver: String?, threshold: Int) {
    self.nonce = nonce
    self.name = name
    self.action = action
    self.approver = approver
    shares = ShareCollection(threshold: threshold)
  }

  var status: UnsealKeyChangeStatus {
    UnsealKeyChangeStatus(nonce: nonce, progress: shares.progress, required: shares.threshold)
  }

  /// Returns the shares if this was the last one needed, otherwise nil.
  mutating func add(_ share: SecretBytes, nonce suppliedNonce: String) throws(EngineError) -> [SecretBytes]? {
    try ShareCollection.check(share)
    guard constantTimeEqual(suppliedNonce, nonce) else { throw .invalid("incorrect nonce supplied") }
    switch shares.add(share) {
    case .repeated: throw .invalid("given key has already been provided during this operation")
    case .progress: return nil
    case .complete(let complete): return complete
    }
  }
}

/// The progress of adding or removing a set.
package struct UnsealKeyChangeStatus: Sendable {
  package var nonce: String
  package var progress: Int
  package var required: Int
}
