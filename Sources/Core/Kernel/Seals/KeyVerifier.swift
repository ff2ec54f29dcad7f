internal import Barrier
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SealAPI
package import SecretMemory
internal import ServerProblems
internal import StorageAPI

/// The result of checking seals and keys on a running node.
package struct KeyVerification: Sendable {
  package struct Seal: Sendable {
    package var name: String
    package var type: String
    /// Why the seal could not unseal this node; nil if it could.
    package var problem: String?
    /// The key or version that has wrapped the stored root key; empty if none has.
    package var keyID: String = ""
    /// Whether that is not the seal's current one; nil if the seal cannot tell.
    package var needsOldKey: Bool?
    /// Why the root key is not known to be wrapped by the current key.
    package var rewrapProblem: String?
  }

  /// A set of unseal keys, or the recovery keys.
  package struct KeySet: Sendable {
    package var name: String
    package var shares: ShareConfiguration
    /// How many of its keys have been verified since they were issued.
    package var verified: Int
  }

  package var seals: [Seal] = []
  package var keySets: [KeySet] = []
  /// What operators should do about seals and keys.
  package var warnings: [String] = []
  /// The set of the submitted key; nil if none was submitted.
  package var keySet: String?
}

/// Lets people test their keys and the seals before they need them.
package struct KeyVerifier: NodePart {
  let context: NodeContext
  let sealStore: SealStore
  let keySets: UnsealKeyStore
  let wrapping: RootKeyWrapping

  /// Runs the regular check of the seals, and checks that a submitted key is one of those that were issued. The node
  /// stays unsealed.
  /// - Throws: 400 if the share belongs to no key.
  package func verify(_ state: ActiveState, share: SecretBytes?) throws -> KeyVerification {
    if let share { try ShareCollection.check(share) }
    guard let configuration = try sealStore.configuration()?.value else {
      throw EngineError.invalid("Vault is not initialized")
    }
    var result = KeyVerification()
    result.seals = try verifySeals()
    result.warnings = wrapping.lastReport.warnings.map(\.cause)
    var record = try VerificationRecord(in: state.barrier)
    let now = composition.clock.now()
    let sets = try issuedKeys(configuration, state.barrier)
    if let share {
      guard let (set, index) = sets.lazy.compactMap({ set in set.tags?.index(of: share).map { (set, $0) } }).first,
        let tag = set.tags?.texts[index]
      else {
        throw EngineError.invalid(
          sets.contains { $0.tags == nil }
            ? "this key cannot be verified before enough keys have unsealed this node once"
            : "this is none of the present keys of this node")
      }
      record.keys[tag] = now
      result.keySet = set.name
    }
    let known = StringSet(sets.flatMap { $0.tags?.texts ?? [] })
    record.time = now
    record.keys = record.keys.filter { known.contains($0.key) }
    var batch = WriteBatch()
    batch.put(StoragePaths.keyVerification, record.encoded)
    _ = try state.barrier.commit(batch)
    wrapping.noteVerification(at: now)
    result.keySets = sets.map { set in
      KeyVerification.KeySet(
        name: set.name, shares: set.shares, verified: set.tags?.texts.filter { record.keys[$0] != nil }.count ?? 0)
    }
    return result
  }

  private func verifySeals() throws -> [KeyVerification.Seal] {
    guard composition.seals.isAutomatic else { return [] }
    guard let checks = wrapping.update() else {
      throw EngineError(status: 503, messages: ["the wrapped root key could not be stored: keep all keys of the seals"])
    }
    return composition.seals.automatic.map { named in
      var seal = KeyVerification.Seal(name: named.name, type: named.seal.type)
      guard let check = checks.first(where: { $0.named.name == named.name }) else {
        seal.problem = "it has not wrapped the root key yet: `operator rekey` adds it"
        return seal
      }
      seal.problem = check.failure?.description
      seal.keyID = check.wrapped.key.keyID
      switch check.version {
      case .current: seal.needsOldKey = false
      case .old(let reason, let detail):
        seal.needsOldKey = true
        seal.rewrapProblem = reason + (detail.map { ": \($0)" } ?? "")
      case .unknown(let error): seal.rewrapProblem = check.failure == nil ? error.description : nil
      }
      return seal
    }
  }

  private struct IssuedKeys {
    let name: String
    let shares: ShareConfiguration
    /// Nil if the node does not know its shares yet.
    let tags: ShareTags?
  }

  private func issuedKeys(_ configuration: SealConfiguration, _ barrier: Barrier) throws -> [IssuedKeys] {
    var sets: [IssuedKeys] = []
    let authority = configuration.seals.isEmpty ? configuration.keySets.first?.name : RecoveryKeySet.name
    if let authority, configuration.authority != .empty {
      sets.append(
        IssuedKeys(name: authority, shares: configuration.authority, tags: try keySets.authorityTags(barrier)))
    }
    for set in configuration.keySets where set.name != authority {
      guard let stored = try barrier.get(StoragePaths.unsealKeys + set.name) else { continue }
      sets.append(IssuedKeys(name: set.name, shares: set.shares, tags: try UnsealKeyRecord(bytes: stored.bytes).tags))
    }
    return sets
  }
}

/// When seals and keys were verified. Keys are stored by their tags, so those of replaced keys do not count.
struct VerificationRecord: Record {
  var time: Timestamp?
  var keys: StringMap<Timestamp> = [:]

  static let schema: RecordSchema<VerificationRecord> = RecordSchema("the verified keys") { record in
    record.state(\.time, "time")
    record.state(\.keys, "keys")
  }
}

extension VerificationRecord {
  /// A damaged record counts as empty, so the keys have to be verified again.
  init(in barrier: Barrier) throws {
    self = try barrier.get(StoragePaths.keyVerification).flatMap { try? Self(encoded: $0.bytes) } ?? Self()
  }
}
