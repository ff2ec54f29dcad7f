internal import JSONText
internal import Primitives

/// The token of the pod's ServiceAccount, as the agent finds it in its container.
struct MountedAccountToken {
  /// The name of the volume.
  let volume: String
  let folder: String
  let file: String
  /// Nil for the default audience of the cluster.
  var audience: String?
  /// The volume, if the pod does not have it yet.
  var addedVolume: JSONObject?

  private static let agentFolder = "/var/run/secrets/vault.hashicorp.com/serviceaccount"

  var path: String { ContainerPath.joined(folder, file) }
  var mount: JSONObject {
    ["name": .string(volume), "mountPath": .string(folder), "readOnly": true]
  }

  /// Nil if no container mounts the token of the ServiceAccount.
  static func find(in pod: Pod, _ annotations: Annotations) throws(InjectionError) -> MountedAccountToken? {
    let volume = annotations.text("agent-service-account-token-volume-name")
    let audience = annotations.text("agent-service-account-token-audience")
    guard volume.isEmpty || audience.isEmpty else {
      throw InjectionError(
        "set only one of \(Annotations.prefix)agent-service-account-token-audience and "
          + "\(Annotations.prefix)agent-service-account-token-volume-name")
    }
    if !volume.isEmpty { return try projected(volume, in: pod) }
    if !audience.isEmpty { return added(for: audience) }
    for container in pod.containers {
      for mount in Pod.list(container, "volumeMounts") where isAccountToken(mount) {
        guard let name = mount["name"]?.stringValue, let folder = mount["mountPath"]?.stringValue else { continue }
        return MountedAccountToken(volume: name, folder: folder, file: "token")
      }
    }
    return nil
  }

  /// Those of all tokens that the pod gets.
  static func audiences(in pod: Pod) -> [String] {
    let sources = pod.volumes.flatMap { $0["projected"]?["sources"]?.arrayValue ?? [] }
    return sources.compactMap { $0["serviceAccountToken"]?["audience"]?.stringValue }
  }

  /// Amazon's tokens for IAM have such paths, too, but no other system accepts them.
  static func isAccountToken(_ mount: JSONObject) -> Bool {
    let path = mount["mountPath"]?.stringValue ?? ""
    return path.contains("serviceaccount") && !path.contains("eks.amazonaws.com")
  }

  /// A token that only the agent mounts.
  private static func added(for audience: String) -> MountedAccountToken {
    var token = MountedAccountToken(
      volume: "vault-agent-account-token", folder: agentFolder, file: "token", audience: audience)
    let source: JSONValue = ["path": .string(token.file), "audience": .string(audience), "expirationSeconds": 3600]
    token.addedVolume = ["name": .string(token.volume), "projected": ["sources": [["serviceAccountToken": source]]]]
    return token
  }

  private static func projected(_ name: String, in pod: Pod) throws(InjectionError) -> MountedAccountToken {
    let volume = pod.volumes.first { $0["name"]?.stringValue == name }
    let sources = volume?["projected"]?["sources"]?.arrayValue ?? []
    let token = sources.compactMap { $0["serviceAccountToken"] }.first
    guard let file = token?["path"]?.stringValue else {
      throw InjectionError(
        "the pod has no projected volume \"\(name)\" with a serviceAccountToken, as "
          + "\(Annotations.prefix)agent-service-account-token-volume-name requires")
    }
    let mounts = pod.containers.flatMap { Pod.list($0, "volumeMounts") }
    let folder = mounts.first { $0["name"]?.stringValue == name }?["mountPath"]?.stringValue
    return MountedAccountToken(
      volume: name, folder: folder ?? agentFolder, file: file,
      audience: token?["audience"]?.stringValue)
  }
}
