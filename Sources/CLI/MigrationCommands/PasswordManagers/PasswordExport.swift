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
