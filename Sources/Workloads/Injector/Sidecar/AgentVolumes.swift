internal import JSONText
internal import Primitives

/// The volumes that only the agent mounts.
struct AgentVolumes {
  static let home = "/home/vault"
  static let configurationFolder = "/vault/configs"

  private let annotations: Annotations
  private let placement: AgentPlacement
  private let hasPersistentCache: Bool

  init(_ annotations: Annotations, _ placement: AgentPlacement, hasPersistentCache: Bool) {
    self.annotations = annotations
    self.placement = placement
    self.hasPersistentCache = hasPersistentCache
  }

  static func inMemory(_ name: String) -> JSONObject {
    ["name": .string(name), "emptyDir": ["medium": "Memory"]]
  }

  /// Each container has its own home folder, so the sidecar never finds the init container's token.
  static func homeVolume(isInit: Bool) -> String { isInit ? "home-init" : "home-sidecar" }

  private var configMap: String { annotations.text("agent-configmap") }

  private var secrets: [(volume: String, secret: String, path: String)] {
    [
      (volume: "extra-secrets", secret: annotations.text("agent-extra-secret"), path: "/vault/custom"),
      (volume: "vault-tls-secrets", secret: annotations.text("tls-secret"), path: "/vault/tls"),
    ].filter { !$0.secret.isEmpty }
  }

  var volumes: [JSONObject] {
    var volumes: [JSONObject] = []
    if placement.hasInitContainer { volumes.append(Self.inMemory(Self.homeVolume(isInit: true))) }
    if placement.sidecar != .none { volumes.append(Self.inMemory(Self.homeVolume(isInit: false))) }
    if !configMap.isEmpty { volumes.append(["name": "vault-config", "configMap": ["name": .string(configMap)]]) }
    volumes += secrets.map { ["name": .string($0.volume), "secret": ["secretName": .string($0.secret)]] }
    if hasPersistentCache { volumes.append(Self.inMemory("vault-agent-cache")) }
    return volumes
  }

  /// All mounts except the home folder.
  var mounts: [JSONObject] {
    var mounts = secrets.map { Self.readOnly($0.volume, $0.path) }
    if !configMap.isEmpty { mounts.append(Self.readOnly("vault-config", Self.configurationFolder)) }
    if hasPersistentCache { mounts.append(["name": "vault-agent-cache", "mountPath": .string(AgentCache.folder)]) }
    return mounts
  }

  /// The mounts of the pod's containers that the agent gets, too.
  func copiedMounts(from pod: Pod) -> [JSONObject] {
    var mounts: [JSONObject] = []
    let source = annotations.text("agent-copy-volume-mounts")
    if !source.isEmpty, let container = pod.containers.first(where: { $0["name"]?.stringValue == source }) {
      mounts += Pod.list(container, "volumeMounts").filter { !MountedAccountToken.isAccountToken($0) }
    }
    if annotations["auth-type"] == "aws" {
      let all = pod.containers.flatMap { Pod.list($0, "volumeMounts") }
      mounts += all.filter { $0["name"]?.stringValue == "aws-iam-token" }.prefix(1)
    }
    return mounts
  }

  private static func readOnly(_ volume: String, _ path: String) -> JSONObject {
    ["name": .string(volume), "mountPath": .string(path), "readOnly": true]
  }
}
