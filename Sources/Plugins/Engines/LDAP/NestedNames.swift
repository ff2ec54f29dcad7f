internal import EngineAPI
internal import Primitives
internal import StorageAPI

/// Roles and sets can have names with slashes, such as `team/app`. The folders in between can be listed.
extension LDAPMount {
  static let name = Field.string("name", "The name. It can contain slashes.")

  /// The name in the path, without a slash at its end.
  static func nameInPath(_ call: Call) -> String {
    let name = call.capture(name.name)
    return name.withoutTrailingSlash
  }

  /// The names below the folder in the path.
  func list(_ folder: String, _ call: Call) throws -> Reply {
    let name = Self.nameInPath(call)
    return .keys(try storage.list(folder + (name.isEmpty ? "" : name + "/")))
  }
}
