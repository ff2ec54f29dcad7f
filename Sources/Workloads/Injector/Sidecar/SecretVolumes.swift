internal import JSONText
internal import Primitives

/// The volumes in memory that hold the files: one, and one more for each other folder that a secret names.
struct SecretVolumes {
  /// The folder for all secrets without their own.
  let folder: String
  private let folders: [(volume: String, path: String)]

  static func folder(_ annotations: Annotations) -> String {
    let path = annotations.text("secret-volume-path")
    return path.isEmpty ? "/vault/secrets" : ContainerPath.joined(path, "")
  }

  init(folder: String, secrets: [RequestedSecret]) {
    self.folder = folder
    var others: [String] = []
    for secret in secrets where secret.folder != folder && !others.contains(secret.folder) {
      others.append(secret.folder)
    }
    folders =
      [("vault-secrets", folder)] + others.enumerated().map { ("vault-secrets-custom-\($0.offset)", $0.element) }
  }

  var volumes: [JSONObject] { folders.map { AgentVolumes.inMemory($0.volume) } }
  var mounts: [JSONObject] { folders.map { ["name": .string($0.volume), "mountPath": .string($0.path)] } }
}
