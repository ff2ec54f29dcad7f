internal import CommandFramework
internal import KubernetesClient
internal import Primitives

/// What brings the values to the workloads after the migration.
enum SecretDelivery: Equatable {
  case resources(ReplacementResource.Kind)
  /// The workloads read files, and no Secret remains. `role` is empty for the names of their ServiceAccounts.
  case agents(role: String)

  /// - Parameters:
  ///   - target: the value of `-for`.
  ///   - login: the value of `-auth`.
  init(_ target: String, login: String) throws(CommandFailure) {
    let clusterStore = "ClusterSecretStore/"
    switch target {
    case "vso": self = .resources(.vaultStaticSecret(login: login))
    case "eso" where login.hasPrefix(clusterStore):
      self = .resources(.externalSecret(store: String(login.dropFirst(clusterStore.count)), isForCluster: true))
    case "eso":
      self = .resources(.externalSecret(store: login.isEmpty ? "vault" : login, isForCluster: false))
    case "injector": self = .agents(role: login)
    default: throw .local("-for knows vso, eso and injector, not \"\(target)\"")
    }
  }

  /// Whether it follows from the workloads what can be delivered.
  var needsWorkloads: Bool { if case .agents = self { true } else { false } }

  /// Secrets that cannot be delivered like this.
  func omissions(_ items: [SecretMigration.Item], _ objects: [KubernetesObject]) -> [SecretMigration.Omission] {
    guard case .agents(let role) = self else { return [] }
    return WorkloadPatches(items, objects, role: role) { $0.path }.omissions
  }

  func files(
    _ items: [SecretMigration.Item], _ objects: [KubernetesObject], _ secrets: SecretTransfer
  ) -> MigrationFiles {
    var files = MigrationFiles()
    switch self {
    case .resources(let kind):
      for item in items {
        for secret in item.secrets {
          files.add(ReplacementResource(kind: kind, secret: secret, mount: secrets.root.mount, path: secrets.key(item)))
        }
      }
    case .agents(let role):
      for patch in WorkloadPatches(items, objects, role: role, path: secrets.path).patches { files.add(patch) }
    }
    files.addPolicies(items, path: secrets.path)
    return files
  }
}
