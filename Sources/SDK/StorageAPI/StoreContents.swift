internal import Primitives

/// All keys and values of a store. They need not fit into memory.
package protocol StoreContents: Sendable {
  /// Visits all keys. Every call visits the same ones, in the same order.
  func forEach(_ body: (_ key: [UInt8], _ value: [UInt8]) throws -> Void) throws
}

extension StoreContents {
  /// Like `forEach`, for stores: contents that cannot be read are a `StoreError`, too.
  package func read(_ body: (_ key: [UInt8], _ value: [UInt8]) throws(StoreError) -> Void) throws(StoreError) {
    do { try forEach { try body($0, $1) } } catch {
      throw error as? StoreError ?? .unavailable("cannot read the new contents: \(error)")
    }
  }
}

private struct ListedContents: StoreContents {
  let entries: [(key: String, value: [UInt8])]

  func forEach(_ body: (_ key: [UInt8], _ value: [UInt8]) throws -> Void) throws {
    for (key, value) in entries { try body(Array(key.utf8), value) }
  }
}

extension PhysicalStore {
  /// Replaces all data by entries that are in memory already.
  package func replaceAll(_ entries: [(key: String, value: [UInt8])]) throws(StoreError) -> CommitIndex {
    try replaceAll(ListedContents(entries: entries))
  }
}
