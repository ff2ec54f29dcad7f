internal import Barrier
internal import EngineAPI
package import Primitives
internal import SealAPI
package import SecretMemory
internal import StorageAPI

/// Whether somebody has verified that they keep a copy of the static seal's key. Without a copy, the snapshots cannot
/// be opened once the cluster is lost.
package struct SealKeyCopy: Sendable {
  /// The fixed text that a client encrypts to show that it has a backup copy of the static seal's key, without sending
  /// the key itself.
  package static var challenge: SecretBytes { SecretBytes(copying: "this is a copy of the seal's key".utf8) }

  /// The ID of the static seal's key. Nil if no copy is needed, because unseal keys or another kind of seal open the
  /// data.
  package let keyID: String?
  package let verified: Timestamp?
}

/// The stored record of when a copy of the static seal's key was last verified.
struct SealKeyCopyRecord: Record {
  var keyID: String = ""
  var time: Timestamp = Timestamp(seconds: 0)

  static let schema: RecordSchema<SealKeyCopyRecord> = RecordSchema("the copy of the seal's key") { copy in
    copy.state(\.keyID, "key_id").essential()
    copy.state(\.time, "time").essential()
  }
}

extension KeyVerifier {
  package func sealKeyCopy(_ state: ActiveState) throws -> SealKeyCopy {
    guard let configuration = try sealStore.configuration()?.value, configuration.keySets.isEmpty,
      configuration.seals.allSatisfy({ $0.type == "static" }), let first = configuration.seals.first
    else { return SealKeyCopy(keyID: nil, verified: nil) }
    let record = try state.barrier.get(StoragePaths.sealKeyCopy).flatMap { try? SealKeyCopyRecord(encoded: $0.bytes) }
    let isCurrent = configuration.seals.contains { $0.key.keyID == record?.keyID }
    return SealKeyCopy(keyID: first.key.keyID, verified: isCurrent ? record?.time : nil)
  }

  /// Verifies that the client has a copy of the static seal's key, and records the time.
  /// - Parameter ciphertext: the challenge, encrypted with the copy as the seal would encrypt it.
  /// - Throws: an error with status 400 if the challenge was encrypted with another key.
  package func verifyCopy(_ state: ActiveState, ciphertext: [UInt8]) throws {
    guard let keyID = try sealKeyCopy(state).keyID else {
      throw EngineError.invalid("this server does not depend on the key of a static seal")
    }
    let wrapped = SealedKey(ciphertext: ciphertext, keyID: keyID)
    guard composition.seals.automatic.contains(where: { (try? $0.seal.unwrap(wrapped)) == SealKeyCopy.challenge })
    else {
      throw EngineError.invalid("this is not the present key of the seal")
    }
    var batch = WriteBatch()
    batch.put(StoragePaths.sealKeyCopy, SealKeyCopyRecord(keyID: keyID, time: composition.clock.now()).encoded)
    _ = try state.barrier.commit(batch)
  }
}
