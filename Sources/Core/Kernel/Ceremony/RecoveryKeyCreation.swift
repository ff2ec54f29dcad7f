internal import EngineAPI
internal import JSONText
internal import Primitives
package import SecretMemory
internal import StorageAPI

extension SealConfiguration {
  /// Only seals protect the root key, and no person has a share of any key.
  var lacksKeyHolders: Bool { recovery == nil && keySets.isEmpty }
}

/// Gives recovery keys to a node that was initialised without any.
package struct RecoveryKeyCreation: NodePart {
  static let missingRecoveryKeys =
    "there are no recovery keys, so nobody could make a root token or change the seal, and all data is out of reach "
    + "if the administrators' logins stop working: coffer operator recovery-keys create"

  let context: NodeContext
  let sealStore: SealStore

  /// Creates the first recovery keys. They approve operations, and cannot unwrap the root key.
  ///
  /// No holder of a share approves this. So it is refused as soon as there is one, who could otherwise be bypassed.
  /// - Parameter pgpKeys: public keys in base64, one for each share.
  /// - Returns: the shares, which are encrypted if there are PGP keys.
  package func create(
    _ state: ActiveState, shares: ShareConfiguration, pgpKeys: [String]
  ) throws -> [SecretBytes] {
    try sealStore.refuseDuringSealChange()
    let stored = try KeyAuthority(sealStore, state: state).stored
    guard stored.value.recovery == nil else {
      throw EngineError.invalid("there are recovery keys already: `operator rekey -target=recovery` replaces them")
    }
    guard stored.value.lacksKeyHolders else {
      throw EngineError.invalid("this node has unseal keys, so it cannot get recovery keys")
    }
    if let reason = shares.validationError { throw EngineError.invalid("invalid recovery configuration: \(reason)") }
    let recipients = try PGPRecipients(pgpKeys, context: "invalid recovery configuration: ")
    let random = composition.random
    let key = SecretBytes(count: 32, fill: random.fill)
    let plain = try Shares.split(key, shares, random: random)
    let delivered = try recipients.encrypt(plain)

    var configuration = stored.value
    configuration.recovery = shares
    var batch = stored.replacing(with: configuration)
    batch.put(StoragePaths.recoveryKey, key.withBytes { Array($0) })
    batch.put(StoragePaths.shareTags, JSONText(ShareTags(plain, random: random).json).bytes)
    if !recipients.isEmpty {
      // The response may get lost, and there is no second one.
      let backup = ShareBackup(nonce: random.uuid(), recipients, delivered)
      batch.put(StoragePaths.recoveryShareBackup, JSONText(backup.json).bytes)
    }
    do throws(StoreError) { _ = try state.barrier.commit(batch) } catch {
      guard error == .conflict else { throw error }
      throw EngineError.invalid("the keys of this node have just changed: look at its status, and try again")
    }
    log.warn("created recovery keys", [("shares", "\(shares.shares)"), ("threshold", "\(shares.threshold)")])
    return delivered
  }
}
