internal import EngineAPI
internal import Primitives
internal import StorageAPI

/// The certificates that one authority has revoked. Its CRL is built from this.
///
/// A revocation adds one small record, however many there are. `merge` moves them into blocks, so that building a CRL
/// reads few records. Only one caller at a time may use `merge` and `removeExpired`. Storage keys:
///
/// - `new/SERIAL`: an entry;
/// - `blocks/NUMBER`: thousands of entries.
struct RevocationIndex {
  /// How many new entries are merged at a time. Up to this number of them stay.
  static let mergeCount = 500
  /// A block that is longer gets no further entries.
  static let blockBytes = 512 << 10
  static let newFolder = "new/"
  private static let blocks = "blocks/"

  let storage: StorageView

  func isEmpty() throws -> Bool {
    try [Self.blocks, Self.newFolder].allSatisfy { try storage.list($0, limit: 1).isEmpty }
  }

  func forEach(_ body: (RevokedEntry) -> Void) throws {
    for folder in [Self.blocks, Self.newFolder] {
      for name in try storage.list(folder) {
        guard let stored = try storage.get(folder + name) else { continue }
        for entry in try RevokedEntry.decode(stored.bytes) { body(entry) }
      }
    }
  }

  func merge() throws {
    while true {
      let names = try storage.list(Self.newFolder, limit: Self.mergeCount)
      if names.count < Self.mergeCount { return }
      let last = try storage.list(Self.blocks).last ?? Self.blockName(after: nil)
      try storage.transaction { transaction in
        var name = last
        var block = try transaction.get(Self.blocks + name) ?? []
        if block.count > Self.blockBytes {
          name = Self.blockName(after: name)
          block = []
        }
        for name in names {
          block += try transaction.get(Self.newFolder + name) ?? []
          transaction.delete(Self.newFolder + name)
        }
        transaction.put(Self.blocks + name, block)
      }
    }
  }

  /// Removes the entries of certificates that ended before `time`. They need not be on the CRL any more.
  /// - Returns: how many there were.
  func removeExpired(before time: Timestamp) throws -> Int {
    var removed = 0
    for folder in [Self.blocks, Self.newFolder] {
      for name in try storage.list(folder) {
        removed += try storage.transaction { transaction in
          guard let stored = try transaction.get(folder + name) else { return 0 }
          let entries = try RevokedEntry.decode(stored)
          let kept = entries.filter { $0.notAfter >= time }
          if kept.isEmpty {
            transaction.delete(folder + name)
          } else if kept.count < entries.count {
            transaction.put(folder + name, kept.flatMap(\.encoded))
          }
          return entries.count - kept.count
        }
      }
    }
    return removed
  }

  /// Names have eight digits, so that their order is that of the numbers.
  private static func blockName(after name: String?) -> String {
    let digits = String((name.flatMap { Int($0) } ?? 0) + 1)
    return String(repeating: "0", count: max(0, 8 - digits.utf8.count)) + digits
  }
}
