internal import Primitives
package import StorageAPI

extension LogicalStore {
  /// Calls `body` for every name directly below the folder. Reads the names in pages.
  package func forEachName(below folder: String, _ body: (String) throws -> Void) throws {
    let pageSize = 256
    var after: String?
    while true {
      let names = try list(folder, after: after, limit: pageSize)
      for name in names { try body(name) }
      guard names.count == pageSize, let last = names.last else { return }
      after = last
    }
  }
}

extension WriteBatch.Write {
  /// Stores a key whose existence is the only information.
  package static func marker(_ key: String) -> Self { .put(key: key, value: [1]) }
}
