package import JSONText
internal import Primitives

/// One page of the keys below a folder and all its subfolders, for lists that read a record for each key.
package struct KeyPage {
  private static let maximumSize: Int = 1000
  private static let after: Field<String> = .string("after", "Continue the list: `next` of the previous response.")
  private static let limit: Field<Int64> = .int("limit", "The size of a page, at most 1000, which is the default.")
  package static let fields: [FieldDescription] = [after.description, limit.description]

  /// Relative to the folder.
  private var keys: [String] = []
  private var hasMore: Bool = false
  private var hasHidden: Bool = false
  private let size: Int

  /// - Parameter hides: whether the caller must not learn of a key, or of a subfolder, which ends in a slash.
  package init(
    _ call: Call, below folder: String, in storage: StorageView, hides: (String) throws -> Bool = { _ in false }
  ) throws {
    size = min(try call[Self.limit].map { Int(clamping: $0) } ?? Self.maximumSize, Self.maximumSize)
    guard size > 0 else { throw EngineError.invalid("limit must be positive") }
    var open: [Position] = []
    for position in try Self.positions(after: try call[Self.after] ?? "") {
      hasHidden = try hides(position.folder)
      if hasHidden { break }
      open.append(position)
    }
    while !hasMore, var position: Position = open.popLast() {
      if position.names.isEmpty {
        position.names = try storage.list(folder + position.folder, after: position.last, limit: 256)[...]
      }
      guard let name: String = position.names.popFirst() else { continue }
      position.last = name
      open.append(position)
      let key: String = position.folder + name
      if try hides(key) {
        hasHidden = true
      } else if name.hasSuffix("/") {
        open.append(Position(folder: key))
      } else if keys.count < size {
        keys.append(key)
      } else {
        hasMore = true
      }
    }
  }

  /// `keys` and `key_info`, and `next`, which is empty on the last page.
  /// - Parameter describe: the name and the details of a key; nil leaves it out.
  package func reply(_ describe: (String) throws -> (name: String, details: JSONObject)?) rethrows -> Reply {
    let rows: [(name: String, details: JSONObject)] = try keys.compactMap(describe)
    return .data(
      [
        "keys": .strings(rows.map(\.name)),
        "key_info": .object(JSONObject(rows.map { ($0.name, .object($0.details)) })),
        "next": .string(hasMore ? keys.last ?? "" : ""),
      ], warnings: hasHidden ? ["What your policies deny is left out."] : [])
  }

  /// How far the walk is in one folder.
  private struct Position {
    let folder: String
    var last: String?
    /// Listed, but not visited yet.
    var names: ArraySlice<String> = []
  }

  /// The folders on the way to a key, the outermost first.
  private static func positions(after key: String) throws(EngineError) -> [Position] {
    guard key.utf8.count <= 4096 else { throw .invalid("after is longer than any key") }
    let segments: [Substring.UTF8View] = key.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
    var folder: String = ""
    return segments.enumerated().map { index, segment in
      let name: String = String(decoding: segment, as: UTF8.self) + (index < segments.count - 1 ? "/" : "")
      defer { folder += name }
      return Position(folder: folder, last: name.isEmpty ? nil : name)
    }
  }
}
