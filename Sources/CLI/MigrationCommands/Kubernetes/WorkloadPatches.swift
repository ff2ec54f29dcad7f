internal import JSONText
internal import KubernetesClient
internal import Primitives

/// Patches that let workloads read their files from an agent instead of from Secrets.
struct WorkloadPatches {
  struct Patch {
    let workload: KubernetesObject
    /// A strategic merge patch.
    let json: JSONObject
  }

  private(set) var patches: [Patch] = []
  /// Secrets that have to stay, with the reason.
  private(set) var omissions: [SecretMigration.Omission] = []

  /// - Parameters:
  ///   - objects: everything that can use a Secret.
  ///   - path: the API path of an item.
  ///   - role: for all workloads. If it is empty, each one has the role with the name of its ServiceAccount.
  init(
    _ items: [SecretMigration.Item], _ objects: [KubernetesObject], role: String,
    path: (SecretMigration.Item) -> String
  ) {
    // Pods and other parts follow from the objects that own them.
    let users = objects.filter { $0.kind != "Secret" && $0.kind != "SealedSecret" && $0.owners.isEmpty }
    var changes: [(workload: PodWorkload, files: [PodWorkload.SecretFile])] = []
    for item in items {
      for secret in item.secrets {
        let near = users.filter { $0.name.namespace == secret.name.namespace }
        let workloads = near.compactMap { PodWorkload($0) }.filter { !$0.volumes(of: secret.name.name).isEmpty }
        if let reason = Self.obstacle(secret.name.name, near, workloads) {
          omissions.append(SecretMigration.Omission(name: secret.name, reason: reason))
          continue
        }
        for workload in workloads {
          let files = workload.files(of: secret, path: path(item))
          if let known = changes.firstIndex(where: { $0.workload.isSame(as: workload) }) {
            changes[known].files += files
          } else {
            changes.append((workload, files))
          }
        }
      }
    }
    patches = changes.map { Patch(workload: $0.workload.object, json: $0.workload.patch($0.files, role: role)) }
  }

  private static func obstacle(
    _ secret: String, _ users: [KubernetesObject], _ workloads: [PodWorkload]
  ) -> String? {
    for user in users {
      let workload = PodWorkload(user)
      let isOtherUse =
        workload.map {
          !$0.canReplace($0.volumes(of: secret)) || SecretReferences.isNamed(secret, in: $0.otherParts(secret))
        }
        ?? SecretReferences.isNamed(secret, in: user.json)
      if isOtherUse { return "the \(user.kind) \(user.name.name) needs more than a folder with files" }
    }
    return workloads.isEmpty ? "no workload mounts it" : nil
  }
}

/// Finds out whether an object of any kind names a Secret.
enum SecretReferences {
  static func isNamed(_ secret: String, in object: JSONObject) -> Bool {
    object.members.contains { $0.name != "metadata" && isNamed(secret, $0.value, isReference: isReference($0.name)) }
  }

  /// `secretName`, `secretKeyRef`, `imagePullSecrets`, `tlsSecret` and so on.
  private static func isReference(_ member: String) -> Bool { member.lowercased().contains("secret") }

  private static func isNamed(_ secret: String, _ value: JSONValue, isReference: Bool) -> Bool {
    switch value {
    case .string(let text): return isReference && text == secret
    case .array(let values): return values.contains { isNamed(secret, $0, isReference: isReference) }
    case .object(let object):
      if object["kind"] == "Secret", object["name"]?.stringValue == secret { return true }
      return object.members.contains {
        isNamed(secret, $0.value, isReference: isReference || Self.isReference($0.name))
      }
    default: return false
    }
  }
}
