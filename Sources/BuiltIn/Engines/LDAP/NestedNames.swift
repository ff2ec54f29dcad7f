internal import EngineAPI
internal import Primitives
internal import StorageAPI

/// Roles and sets can have names with slashes, such as `team/app`. The folders in between can be listed.
extension LDAPMount {
  static let name = Field.string("name", "The name. It can contain slashes.")

  static func nameInPath(_ call: Call) -> String { call.capture(name.name) }

  /// The names below the folder in the path.
  func list(_ folder: String, _ call: Call) throws -> Reply {
    let name = Self.nameInPath(call)
    return .keys(try storage.list(folder + (name.isEmpty ? "" : name + "/")))
  }
}
