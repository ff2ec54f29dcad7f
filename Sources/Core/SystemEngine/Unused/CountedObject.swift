internal import Kernel
internal import Primitives

/// A secret or a role whose uses are counted.
struct CountedObject {
  let mount: Mount
  let mountPath: String
  /// Nil for a secret.
  let roleFolder: UseLayout.RoleFolder?
  /// The key of a secret, or the name of a role.
  let name: String
  var isVersioned: Bool = false

  var isLoginRole: Bool { roleFolder?.uses.isEmpty == true }

  /// See `UseLayout`.
  var recordName: String { (roleFolder?.path ?? "") + (isLoginRole ? name.lowercased() : name) }

  /// As people write it.
  var path: String { mountPath + (roleFolder?.path ?? "") + name }

  var definitionPath: String { isVersioned ? mountPath + "metadata/" + name : path }

  /// The folders in which a request names it to use it.
  var useFolders: [String] { (roleFolder?.uses ?? [isVersioned ? "data/" : ""]).map { mountPath + $0 } }
}
