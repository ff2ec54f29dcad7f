internal import EngineAPI
internal import Primitives

/// The objects of a built-in mount whose uses are counted, and the requests that concern them.
///
/// A secret is named by its key, which stays the same when its mount gets versions. A role is named by its path below
/// the mount.
package enum UseLayout: Sendable {
  package struct RoleFolder: Sendable {
    package let path: String
    /// The folders in which a request names a role to use it. Empty for the roles of logins.
    package let uses: [String]

    fileprivate init(_ path: String, _ uses: String...) {
      self.path = path
      self.uses = uses
    }
  }

  enum Effect: Sendable { case used, written, deleted }

  case plainSecrets, versionedSecrets
  case roles([RoleFolder])

  init?(_ entry: MountEntry) {
    let issuing = RoleFolder("roles/", "creds/")
    let rotated = RoleFolder("static-roles/", "static-creds/")
    switch (entry.mountClass, entry.engineName) {
    case (.auth, "token"): self = .roles([RoleFolder("roles/", "create/")])
    case (.auth, let type):
      guard let folder = AuthMethodLayout(type: type)?.roleFolder else { return nil }
      self = .roles([RoleFolder(folder)])
    case (_, "kv"), (_, "generic"): self = entry.options?["version"] == "2" ? .versionedSecrets : .plainSecrets
    case (_, "aws"): self = .roles([RoleFolder("roles/", "creds/", "sts/"), rotated])
    case (_, "database"): self = .roles([issuing, rotated])
    case (_, "identity"): self = .roles([RoleFolder("oidc/role/", "oidc/token/")])
    case (_, "kubernetes"), (_, "rabbitmq"): self = .roles([issuing])
    case (_, "ldap"): self = .roles([RoleFolder("role/", "creds/"), RoleFolder("static-role/", "static-cred/")])
    case (_, "pki"): self = .roles([RoleFolder("roles/", "issue/", "sign/", "sign-verbatim/")])
    case (_, "ssh"): self = .roles([RoleFolder("roles/", "creds/", "issue/", "sign/")])
    default: return nil
    }
  }

  /// The path below the mount at which the object is listed and deleted.
  func definition(of name: String) -> String {
    if case .versionedSecrets = self { return "metadata/" + name }
    return name
  }

  /// What a successful request does to an object. Nil if it concerns none.
  /// - Parameter path: the normal form, below the mount.
  func effect(of operation: Operation, _ path: String, captures: @autoclosure () -> StringMap<String>)
    -> (effect: Effect, name: String)?
  {
    switch (self, operation) {
    case (.versionedSecrets, .read): return path.hasPrefix("data/") ? (.used, path.part(from: 5)) : nil
    // The metadata has the time of creation, so no write is noted.
    case (.versionedSecrets, .delete): return path.after(prefix: "metadata/").map { (.deleted, String($0)) }
    case (.plainSecrets, .read): return (.used, path)
    case (.plainSecrets, .create): return (.written, path)
    case (.plainSecrets, .delete): return (.deleted, path)
    case (.roles(let folders), .read), (.roles(let folders), .create), (.roles(let folders), .update),
      (.roles(let folders), .delete):
      return Self.effect(of: operation, path, captures(), in: folders)
    default: return nil
    }
  }

  private static func effect(
    of operation: Operation, _ path: String, _ captures: StringMap<String>, in folders: [RoleFolder]
  ) -> (effect: Effect, name: String)? {
    if captures.count == 1, let name = captures.values.first, folders.contains(where: { path == $0.path + name }) {
      // Most routes of roles do not tell a creation from an update.
      return operation == .read ? nil : (operation == .delete ? .deleted : .written, path)
    }
    guard operation != .delete else { return nil }
    for folder in folders where !folder.uses.isEmpty {
      // The PKI engine also names a role below an issuer, and in the directories of ACME.
      if let role = captures["role"] { return (.used, folder.path + role) }
      if let name = captures["name"], folder.uses.contains(where: { path.hasPrefix($0) }) {
        return (.used, folder.path + name)
      }
    }
    return nil
  }
}

extension Mount {
  /// Nil unless the uses of its objects are counted. A plugin can have the name of a built-in engine.
  package var useLayout: UseLayout? { hasEngine && engine.external == nil ? snapshot.useLayout : nil }
}
