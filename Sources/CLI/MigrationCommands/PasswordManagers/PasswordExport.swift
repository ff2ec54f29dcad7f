internal import JSONText
internal import Primitives

/// What a password manager has exported.
struct PasswordExport: Equatable {
  /// An item becomes a secret.
  struct Item: Equatable {
    /// Folder, collection or vault, the outermost first.
    var folders: [String] = []
    var name: String
    var fields: JSONObject
    /// What the secret does not contain, in words.
    var omitted: [String] = []
    var numbered: [NumberedField] = []
    var state: State = .live
  }

  /// In the order in which items get a path that several want.
  enum State: String, CaseIterable { case live, archived, deleted }

  /// A field whose name another one has.
  struct NumberedField: Equatable {
    let wanted: String
    let given: String
  }

  var items: [Item] = []
  /// What is missing in the file, or belongs to no item, in words.
  var notes: [String] = []
}

/// Why a file cannot be imported. Contains no values from it.
struct UnreadableImport: Error, Equatable, CustomStringConvertible {
  let description: String
  init(_ description: String) { self.description = description }
}
