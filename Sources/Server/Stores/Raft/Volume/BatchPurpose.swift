internal import Primitives
internal import StorageAPI

/// Whether a full volume takes a batch. Deletions and revocations often write, too: they change a secret's metadata,
/// mark a lease, or leave a marker for a token's children.
enum BatchPurpose: Equatable {
  /// It needs no more space than it frees, or the server cannot work without it.
  case essential
  /// It changes existing records a little, or stores the revocation of a certificate.
  case smallChange
  case growth

  private static let growthPerWrite = 1024
  private static let smallBytes = 256 << 10
  /// One byte, encrypted.
  private static let markerBytes = 34
  /// The server's own records, which it also writes when it is unsealed.
  private static let ownPrefixes = ["core/", StagedContents.reserved]
  /// The folders of a PKI mount with revoked certificates and their CRLs.
  private static let revocationFolders = ["revoked", "lists"]

  /// - Parameter storedSize: the size of a key's value; nil if there is none.
  init(_ batch: WriteBatch, storedSize: (String) throws(StoreError) -> Int?) throws(StoreError) {
    let bytes = Self.addedBytes(batch)
    var growth = 0
    var deletes = false
    var changes = false
    var creates = false
    var isOwn = true
    var revokes = false
    for write in batch.writes where bytes > 0 {
      switch write {
      case .deletePrefix: deletes = true
      case .delete(let key):
        guard let size = try storedSize(key) else { continue }
        growth -= size
        deletes = true
      case .put(let key, let value):
        let size = try storedSize(key)
        growth += value.count - (size ?? 0)
        if Self.ownPrefixes.contains(where: key.hasPrefix) { continue }
        isOwn = false
        if size != nil { changes = true } else if value.count > Self.markerBytes { creates = true }
        let folder = key.split(separator: "/", maxSplits: 3).dropFirst(2).first
        if Self.revocationFolders.contains(where: { folder == $0[...] }) { revokes = true }
      }
    }
    let isSmall = bytes <= Self.smallBytes
    let growsLittle = growth <= Self.growthPerWrite * batch.writes.count
    if (isOwn && isSmall) || (deletes && growsLittle && (isSmall || !creates)) {
      self = .essential
    } else {
      self = isSmall && (revokes || (changes && !creates && growsLittle)) ? .smallChange : .growth
    }
  }

  /// The keys and values that the batch puts.
  static func addedBytes(_ batch: WriteBatch) -> Int {
    batch.writes.reduce(0) { sum, write in
      if case .put(let key, let value) = write { sum + key.utf8.count + value.count } else { sum }
    }
  }
}
