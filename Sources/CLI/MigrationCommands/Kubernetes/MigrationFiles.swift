internal import Client
internal import CommandFramework
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import YAML

/// The files that a migration writes for Git: a folder for each namespace, and a file for each object. They contain no
/// secrets.
struct MigrationFiles {
  private(set) var files: [(path: String, text: String)] = []

  /// Resources for the operator.
  mutating func add(_ resource: ReplacementResource) {
    let name = resource.secret.name
    files.append(("\(name.namespace)/\(name.name).yaml", JSONValue.object(resource.manifest).yaml))
  }

  /// Patches have another ending, because `kubectl apply` would take them for whole objects.
  mutating func add(_ patch: WorkloadPatches.Patch) {
    let name = patch.workload.name
    files.append(
      (
        "\(name.namespace)/\(patch.workload.kind.lowercased())-\(name.name).patch",
        JSONValue.object(patch.json).yaml
      ))
  }

  /// What the logins of each namespace must be allowed to read.
  mutating func addPolicies(_ items: [SecretMigration.Item], path: (SecretMigration.Item) -> String) {
    var policies: [(namespace: String, policy: RequiredPolicy)] = []
    for item in items {
      for namespace in item.secrets.map(\.name.namespace).unique {
        if !policies.contains(where: { $0.namespace == namespace }) { policies.append((namespace, RequiredPolicy())) }
        for index in policies.indices where policies[index].namespace == namespace {
          policies[index].policy.allow(.read, path: path(item))
        }
      }
    }
    for (namespace, policy) in policies { files.append(("\(namespace)/policy.hcl", policy.text + "\n")) }
  }

  /// Keeps files with other contents, because people may have changed them. Returns their paths.
  func write(to folder: String, overwrites: Bool, _ access: FileAccess) throws(FileError) -> [String] {
    var kept: [String] = []
    for (name, text) in files {
      let path = "\(folder)/\(name)"
      let bytes = Array(text.utf8)
      switch access.read(path) {
      case .success(let present):
        if present == bytes { continue }
        if !overwrites {
          kept.append(path)
          continue
        }
      case .failure(let error): guard error.isNotFound else { throw error }
      }
      if let slash = path.lastIndex(of: "/") { try access.makeFolder(String(path[..<slash])).get() }
      try access.write(path, bytes, 0o644).get()
    }
    return kept
  }
}
