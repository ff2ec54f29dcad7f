internal import EngineAPI
internal import JSONText
internal import KVRotation
internal import Primitives
internal import StorageAPI

extension VersionedSecrets {
  /// Deletes what the rotations of a secret have recorded.
  /// - Returns: a warning if that forgets a key.
  func deleteRotationState(_ key: String, _ transaction: inout Transaction) throws -> [String] {
    // A damaged state must not keep the secret from being deleted.
    let stored = (try? rotationState(key).get(in: &transaction))?.journal
    transaction.delete(rotationState(key).key)
    rotationReport(key).delete(in: &transaction)
    guard stored.flatMap({ try? RotationJournal(.object($0)) })?.hasUnrevokedKeys == true else { return [] }
    return [
      "The journal of the secret's rotation is deleted, too. Its keys stay valid until you revoke them at their vendor."
    ]
  }

  /// Removes the values of versions that are about to be destroyed from the rotation's journal.
  /// - Returns: a warning if the journal has to keep one.
  func removeFromJournal(
    versions numbers: [Int64], key: String, _ metadata: KeyMetadata, _ transaction: inout Transaction
  ) throws -> String? {
    guard var state = try rotationState(key).get(in: &transaction), !state.journal.isEmpty else { return nil }
    func data(_ number: Int64) throws -> JSONObject {
      try json(key, number, metadata).flatMap { try JSONText(trusted: $0).parsed().objectValue } ?? [:]
    }
    guard var journal = try? RotationJournal(.object(state.journal)) else {
      return "The journal of the secret's rotation cannot be read, and may have a destroyed value."
    }
    let before = journal.json
    let current = numbers.contains(metadata.current) ? [:] : try data(metadata.current)
    var keepsValue = false
    for number in metadata.numbers where numbers.contains(number) {
      if journal.remove(destroyed: try data(number), current: current) { keepsValue = true }
    }
    if journal.json != before {
      state.journal = journal.json
      rotationState(key).put(state, in: &transaction)
    }
    guard keepsValue else { return nil }
    return
      "The journal of the secret's rotation keeps a destroyed value, because that key may be valid and is not revoked. "
      + "Rotate again, or revoke it at its vendor and run `coffer kv rotation-forget`."
  }
}
