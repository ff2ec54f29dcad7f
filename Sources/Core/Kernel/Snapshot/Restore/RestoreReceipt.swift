internal import Cryptography
internal import JSONText
internal import Primitives
internal import SecretMemory

/// The metadata and checksums of a restored snapshot, stored as a receipt for later verification. People may enter
/// their unseal keys only after the restore, so the first unsealing checks with the root key that the snapshot was
/// authentic.
struct RestoreReceipt {
  let meta: [UInt8]
  let sums: [UInt8]
  let sealedSums: [UInt8]
  /// The SHA-256 digest of a restored snapshot's keyring. The checksums stored for verifying that snapshot are ignored
  /// once the keyring differs, because a receipt can be left from before a change of the root key.
  let keyringDigest: [UInt8]

  var bytes: [UInt8] {
    JSONText(JSONValue.strings([meta, sums, sealedSums, keyringDigest].map { Base64.encode($0) })).bytes
  }
  var index: Int64 { (try? JSONParser.parse(meta))?["Index"]?.int64Value ?? 0 }
  var time: Timestamp? { (try? JSONParser.parse(meta))?["Time"]?.stringValue.flatMap { Timestamp(rfc3339: $0) } }

  func isSealed(by rootKey: SecretBytes) -> Bool {
    SnapshotSums.isSealed(sums, as: sealedSums, by: rootKey)
      && sums.starts(with: Hex.encode(HashFunction.sha256.digest(of: meta)).utf8)
  }
}

extension RestoreReceipt {
  init?(_ bytes: [UInt8]) {
    let parts = ((try? JSONParser.parse(bytes))?.arrayValue ?? []).compactMap {
      try? Base64.decode($0.stringValue ?? "")
    }
    guard parts.count == 4 else { return nil }
    self.init(meta: parts[0], sums: parts[1], sealedSums: parts[2], keyringDigest: parts[3])
  }
}
