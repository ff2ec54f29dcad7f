internal import JSONText
internal import KubernetesClient
internal import Primitives

/// A workload whose pods can get an agent.
struct PodWorkload {
  /// A file that an agent writes in place of one of a Secret's volume.
  struct SecretFile {
    let folder: String
    let name: String
    let template: String
    let path: String
    /// The volume that it replaces.
    let volume: String
  }

  private static let annotation = "vault.hashicorp.com/"

  let object: KubernetesObject
  private let template: JSONObject
  private let isCronJob: Bool

  init?(_ object: KubernetesObject) {
    let spec = object.spec
    switch object.kind {
    case "Deployment", "StatefulSet", "DaemonSet":
      guard let template = spec["template"]?.objectValue else { return nil }
      self.template = template
      isCronJob = false
    case "CronJob":
      guard let template = spec["jobTemplate"]?["spec"]?["template"]?.objectValue else { return nil }
      self.template = template
      isCronJob = true
    // The pods of a Job cannot change.
    default: return nil
    }
    self.object = object
  }

  func isSame(as other: PodWorkload) -> Bool { object.kind == other.object.kind && object.name == other.object.name }

  private var pod: JSONObject { template["spec"]?.objectValue ?? [:] }

  private static func list(_ object: JSONObject, _ name: String) -> [JSONObject] {
    object[name]?.arrayValue?.compactMap(\.objectValue) ?? []
  }

  private static func text(_ object: JSONObject, _ name: String) -> String { object[name]?.stringValue ?? "" }

  private func mounts(_ containers: String) -> [(container: String, mount: JSONObject)] {
    Self.list(pod, containers).flatMap { container in
      Self.list(container, "volumeMounts").map { (Self.text(container, "name"), $0) }
    }
  }

  private var allMounts: [JSONObject] { (mounts("containers") + mounts("initContainers")).map(\.mount) }

  // MARK: Volumes

  /// The volumes that contain only this Secret.
  func volumes(of secret: String) -> [JSONObject] {
    Self.list(pod, "volumes").filter { $0["secret"]?["secretName"]?.stringValue == secret }
  }

  /// Whether an agent can write the same files: it fills whole folders, which nothing else uses.
  func canReplace(_ volumes: [JSONObject]) -> Bool {
    let names = volumes.map { Self.text($0, "name") }
    return allMounts.allSatisfy { mount in
      guard names.contains(where: { $0 == Self.text(mount, "name") }) else { return true }
      let folder = Self.text(mount, "mountPath")
      return mount["subPath"] == nil && mount["subPathExpr"] == nil
        && allMounts.allSatisfy {
          Self.text($0, "mountPath") != folder || Self.text($0, "name") == Self.text(mount, "name")
        }
    }
  }

  /// The pod without the volumes of the Secret.
  func otherParts(_ secret: String) -> JSONObject {
    var pod = pod
    let replaced = volumes(of: secret)
    pod["volumes"] = .array(Self.list(pod, "volumes").filter { !replaced.contains($0) }.map { .object($0) })
    return pod
  }

  /// - Parameter path: the API path of the values.
  func files(of secret: ClusterSecret, path: String) -> [SecretFile] {
    let encoded = KVFields(secret.data).encoded
    var files: [SecretFile] = []
    for volume in volumes(of: secret.name.name) {
      let name = Self.text(volume, "name")
      let folders = allMounts.filter { Self.text($0, "name") == name }.map { Self.text($0, "mountPath") }.unique
      for (key, file) in Self.entries(volume, of: secret) {
        let decoding = encoded.contains(key) ? " | base64Decode" : ""
        let template = "{{ with secret \"\(path)\" }}{{ index .Data.data \"\(key)\"\(decoding) }}{{ end }}"
        for folder in folders {
          files.append(SecretFile(folder: folder, name: file, template: template, path: path, volume: name))
        }
      }
    }
    return files
  }

  /// The keys in a volume with the names of their files: those that it chooses, otherwise all.
  private static func entries(_ volume: JSONObject, of secret: ClusterSecret) -> [(key: String, file: String)] {
    guard let items = volume["secret"]?["items"]?.arrayValue else {
      return secret.data.keys.sorted().map { (key: $0, file: $0) }
    }
    return items.map { (key: $0["key"]?.stringValue ?? "", file: $0["path"]?.stringValue ?? "") }
  }

  // MARK: Patch

  func patch(_ files: [SecretFile], role: String) -> JSONObject {
    var pod: JSONObject = [
      "volumes": .array(files.map(\.volume).unique.map { ["name": .string($0), "$patch": "delete"] })
    ]
    let folders = StringSet(files.map(\.folder))
    for group in ["containers", "initContainers"] {
      var containers: [JSONValue] = []
      for container in mounts(group).map(\.container).unique {
        let removed = mounts(group).filter { $0.container == container }.map { Self.text($0.mount, "mountPath") }
          .filter { folders.contains($0) }
        if removed.isEmpty { continue }
        containers.append([
          "name": .string(container),
          "volumeMounts": .array(removed.map { ["mountPath": .string($0), "$patch": "delete"] }),
        ])
      }
      if !containers.isEmpty { pod[group] = .array(containers) }
    }
    let template: JSONValue = [
      "metadata": ["annotations": .object(annotations(files, role: role))], "spec": .object(pod),
    ]
    return [
      "apiVersion": .string(object.apiVersion), "kind": .string(object.kind),
      "metadata": ["name": .string(object.name.name), "namespace": .string(object.name.namespace)],
      "spec": isCronJob ? ["jobTemplate": ["spec": ["template": template]]] : ["template": template],
    ]
  }

  private func annotations(_ files: [SecretFile], role: String) -> JSONObject {
    let present = template["metadata"]?["annotations"]?.objectValue ?? [:]
    var annotations: JSONObject = [Self.annotation + "agent-inject": "true"]
    if present[Self.annotation + "role"] == nil {
      let account = Self.text(pod, "serviceAccountName")
      annotations[Self.annotation + "role"] = .string(!role.isEmpty ? role : account.isEmpty ? "default" : account)
    }
    // Init containers need their files, too.
    let folders = StringSet(files.map(\.folder))
    if mounts("initContainers").contains(where: { folders.contains(Self.text($0.mount, "mountPath")) }) {
      annotations[Self.annotation + "agent-init-first"] = "true"
    }
    var number = 0
    for file in files {
      var name: String
      // Names of keys can be too long for annotations.
      repeat {
        number += 1
        name = "secret-\(number)"
      } while present[Self.annotation + "agent-inject-secret-" + name] != nil
      annotations[Self.annotation + "agent-inject-secret-" + name] = .string(file.path)
      annotations[Self.annotation + "agent-inject-file-" + name] = .string(file.name)
      annotations[Self.annotation + "agent-inject-template-" + name] = .string(file.template)
      annotations[Self.annotation + "secret-volume-path-" + name] = .string(file.folder)
    }
    return annotations
  }
}
