internal import Primitives

/// Visits the keys below a folder and all its subfolders, in the order of their bytes. It holds a few names for each
/// level, and never reads a hidden subfolder.
package struct FolderWalk {
  static let namesPerRead: Int = 256

  /// How far the walk is in one folder.
  private struct Position {
    let folder: String
    let filters: [any NameFilter]
    var last: String?
    /// Listed, but not visited yet.
    var names: ArraySlice<String> = []
    var hasMore: Bool = true
  }

  private let storage: StorageView
  private var open: [Position] = []
  /// Whether a filter has left out anything so far.
  package private(set) var hasHidden: Bool = false

  /// - Parameter key: the walk starts behind it. It need not exist.
  package init(_ storage: StorageView, after key: String = "", filters: [any NameFilter]) throws {
    guard key.utf8.count <= 4096 else { throw EngineError.invalid("after is longer than any key") }
    self.storage = storage
    let segments: [Substring.UTF8View] = key.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
    var folder = ""
    for (index, segment) in segments.enumerated() {
      let name = String(decoding: segment, as: UTF8.self) + (index < segments.count - 1 ? "/" : "")
      guard try enter(folder, open.last?.filters ?? filters, after: name.isEmpty ? nil : name) else { break }
      folder += name
    }
  }

  /// Nil at the end.
  package mutating func next() throws -> String? {
    while var position = open.popLast() {
      if position.names.isEmpty, position.hasMore {
        position.names = try storage.list(position.folder, after: position.last, limit: Self.namesPerRead)[...]
        position.last = position.names.last
        position.hasMore = position.names.count == Self.namesPerRead
      }
      guard let name = position.names.popFirst() else { continue }
      open.append(position)
      let key = position.folder + name
      if name.hasSuffix("/") {
        _ = try enter(key, position.filters, after: nil)
      } else if try position.filters.allSatisfy({ try $0.shows(key) }) {
        return key
      } else {
        hasHidden = true
      }
    }
    return nil
  }

  /// - Returns: false if the folder is hidden.
  private mutating func enter(_ folder: String, _ filters: [any NameFilter], after last: String?) throws -> Bool {
    let inner: [any NameFilter] = try filters.compactMap { try $0.entering(folder) }
    guard inner.count == filters.count else {
      hasHidden = true
      return false
    }
    open.append(Position(folder: folder, filters: inner, last: last))
    return true
  }
}
