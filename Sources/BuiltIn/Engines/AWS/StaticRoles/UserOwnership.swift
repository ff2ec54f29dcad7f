internal import EngineAPI
internal import Primitives

/// Ensures that only one static role, or the engine itself, manages an IAM user's access keys. A user has at most two
/// keys, so two roles would delete each other's keys, and a role would delete the engine's.
extension AWSMount {
  static let ownUser: String = "the engine signs with a key of this user, so only config/rotate-root can rotate it"

  /// Returns all static roles, including new ones that exist only in a journal until their first key works.
  private func allStaticRoles() throws -> [(name: String, role: StaticRole)] {
    try StringSet(staticRoles.names() + journals.names()).sorted().compactMap { name in
      try (staticRoles[name].get() ?? journals[name].get()?.role).map { (name, $0) }
    }
  }

  func staticRole(withKey id: String) throws -> String? {
    id.isEmpty ? nil : try allStaticRoles().first { [$0.role.keyID, $0.role.previousKeyID].contains(id) }?.name
  }

  func checkIsFree(_ username: String) throws {
    for (name, role) in try allStaticRoles() where role.username.lowercased() == username.lowercased() {
      throw EngineError.invalid(Self.taken(by: name))
    }
  }

  func conflicts() throws -> [EngineProblem] {
    var owners: StringMap<String> = [:]
    let shared: [EngineProblem] = try allStaticRoles().compactMap { name, role in
      owners.updateValue(name, forKey: role.username.lowercased()).map {
        EngineProblem(.conflict, of: name, error: Self.taken(by: $0))
      }
    }
    let own: String? = try staticRole(withKey: rootConfiguration.get()?.accessKeyID ?? "")
    return shared + (own.map { [EngineProblem(.conflict, of: $0, error: Self.ownUser)] } ?? [])
  }

  private static func taken(by name: String) -> String {
    "the static role \"\(name)\" rotates the access key of this user already"
  }
}
