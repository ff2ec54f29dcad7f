internal import JSONText
internal import Primitives
internal import SecretMemory
internal import StorageAPI

/// The encrypted shares of the last rekey operation with `backup`, until somebody deletes them.
package struct ShareBackup: Sendable, Equatable {
  package struct Entry: Sendable, Equatable {
    package let fingerprint: String
    package let message: [UInt8]
  }

  package let nonce: String
  package let entries: [Entry]

  init(nonce: String, _ recipients: PGPRecipients, _ shares: [SecretBytes]) {
    self.nonce = nonce
    entries = zip(recipients.fingerprints, shares).map { fingerprint, share in
      Entry(fingerprint: fingerprint, message: share.withBytes { Array($0) })
    }
  }

  init?(_ json: JSONValue) {
    guard let nonce = json["nonce"]?.stringValue, let entries = json["shares"]?.arrayValue else { return nil }
    self.nonce = nonce
    self.entries = entries.compactMap { entry in
      guard let fingerprint = entry["fingerprint"]?.stringValue, let text = entry["message"]?.stringValue,
        let message = try? Base64.decode(text)
      else { return nil }
      return Entry(fingerprint: fingerprint, message: message)
    }
  }

  var json: JSONObject {
    [
      "nonce": .string(nonce),
      "shares": .array(
        entries.map { ["fingerprint": .string($0.fingerprint), "message": .string(Base64.encode($0.message))] }),
    ]
  }
}

extension ActiveState {
  package func shareBackup(_ target: RekeyTarget) throws -> ShareBackup? {
    guard let stored = try barrier.get(target.backupKey) else { return nil }
    return ShareBackup(try JSONParser.parse(stored.bytes))
  }

  package func deleteShareBackup(_ target: RekeyTarget) throws {
    var batch = WriteBatch()
    batch.delete(target.backupKey)
    _ = try barrier.commit(batch)
  }
}
