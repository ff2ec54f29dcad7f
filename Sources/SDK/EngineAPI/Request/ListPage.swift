internal import Primitives

/// The part of a long list that a request asks for. Only the last page has fewer names than the limit.
package struct ListPage {
  private static let after = Field.string("after", "Start the list after this name.")
  private static let limit = Field.int("limit", "The maximum number of names in the list. 0 means no limit.")
  package static let fields = [after.description, limit.description]
  private static let maximumScanBytes: Int = 32 << 20

  package let after: String?
  package let limit: Int
  private let filter: (any NameFilter)?
  private let isScan: Bool

  package init(_ call: Call) throws {
    let after = try call[Self.after] ?? ""
    let limit = try call[Self.limit] ?? 0
    self.after = after.isEmpty ? nil : after
    self.limit = limit > 0 ? Int(clamping: limit) : .max
    filter = call.nameFilter
    isScan = call.operation == .scan
  }

  /// The response with the names in a folder.
  package func reply(_ folder: String, in storage: StorageView) throws -> Reply {
    .keys(try names(folder, in: storage)).filtered()
  }

  /// The names in a folder that the caller may see. A scan has the keys in its subfolders instead of those folders.
  package func names(
    _ folder: String, in storage: StorageView, where keeps: (String) throws -> Bool = { _ in true }
  ) throws -> [String] {
    guard isScan else { return try names(from: { try storage.list(folder, after: $0, limit: $1) }, where: keeps) }
    var walk = try FolderWalk(storage.view(folder), after: after ?? "", filters: filter.map { [$0] } ?? [])
    var found: [String] = []
    var bytes = 0
    while found.count < limit, let key = try walk.next() {
      guard try keeps(key) else { continue }
      found.append(key)
      bytes += key.utf8.count
      if bytes > Self.maximumScanBytes { throw EngineError.invalid("too many names for one scan: use limit and after") }
    }
    return found
  }

  /// The names of a sorted list that the caller may see.
  func names(
    from list: (_ after: String?, _ limit: Int) throws -> [String], where keeps: (String) throws -> Bool = { _ in true }
  ) throws -> [String] {
    var found: [String] = []
    var last = after
    var count = filter == nil ? limit : FolderWalk.namesPerRead
    while true {
      let listed = try list(last, count)
      for name in listed where try filter?.shows(name) != false && keeps(name) {
        found.append(name)
        if found.count == limit { return found }
      }
      if listed.count < count { return found }
      last = listed.last
      count = FolderWalk.namesPerRead
    }
  }
}
