package import JSONText
internal import Primitives

/// One page of the keys below a folder and all its subfolders, for lists that read a record for each key.
package struct KeyPage {
  private static let maximumSize: Int = 1000
  private static let after: Field<String> = .string("after", "Continue the list: `next` of the previous response.")
  private static let limit: Field<Int64> = .int("limit", "The size of a page, at most 1000, which is the default.")
  package static let fields: [FieldDescription] = [after.description, limit.description]

  private let start: FolderWalk
  private let size: Int
  private let filter: (any NameFilter)?

  /// - Parameter filters: those of other lists with the same keys. The request's own applies to the listed names.
  package init(_ call: Call, below folder: String, in storage: StorageView, filters: [any NameFilter] = []) throws {
    size = min(try call[Self.limit].map { Int(clamping: $0) } ?? Self.maximumSize, Self.maximumSize)
    guard size > 0 else { throw EngineError.invalid("limit must be positive") }
    start = try FolderWalk(storage.view(folder), after: try call[Self.after] ?? "", filters: filters)
    filter = call.nameFilter
  }

  /// `keys` and `key_info`, and `next`, which is empty on the last page.
  /// - Parameter describe: the name and the details of a key; nil leaves it out.
  package func reply(_ describe: (String) throws -> (name: String, details: JSONObject)?) throws -> Reply {
    var walk = start
    var rows: [(name: String, details: JSONObject)] = []
    var count = 0
    var last = ""
    while count < size, let key = try walk.next() {
      let row = try describe(key)
      // A page must not end with a hidden key, because `next` would tell it.
      if let filter, try !filter.shows(row?.name ?? key) || row == nil { continue }
      if let row { rows.append(row) }
      count = count + 1
      last = key
    }
    let next = try walk.next() == nil ? "" : last
    let data: JSONObject = [
      "keys": .strings(rows.map(\.name)), "key_info": .object(JSONObject(rows.map { ($0.name, .object($0.details)) })),
      "next": .string(next),
    ]
    return .data(data, warnings: walk.hasHidden ? ["What your policies deny is left out."] : []).filtered()
  }
}
