internal import Primitives

/// The part of a long list that a request asks for.
package struct ListPage {
  private static let after = Field.string("after", "Start the list after this name.")
  private static let limit = Field.int("limit", "The maximum number of names in the list. 0 means no limit.")
  package static let fields = [after.description, limit.description]

  package let after: String?
  package let limit: Int

  package init(_ call: Call) throws {
    let after = try call[Self.after] ?? ""
    let limit = try call[Self.limit] ?? 0
    self.after = after.isEmpty ? nil : after
    self.limit = limit > 0 ? Int(clamping: limit) : .max
  }

  /// The response with the names in a folder.
  package func reply(_ folder: String, in storage: StorageView) throws -> Reply {
    .keys(try storage.list(folder, after: after, limit: limit))
  }
}
