internal import JSONText
internal import Primitives

/// How the agent logs in, and where it writes its token.
struct AutomaticLogin {
  static let tokenFile = "/home/vault/.vault-token"
  /// Methods whose credential is not the token of the pod's ServiceAccount.
  private static let methodsWithoutAccount = ["approle", "cert", "ldap", "token_file"]

  private let type: String
  private let path: String
  private let role: String
  private let namespace: String
  private let minBackoff: String
  private let maxBackoff: String
  private let exitsOnError: Bool
  private let writesToken: Bool
  private let settings: [(name: String, value: String)]

  init(_ annotations: Annotations, _ settings: InjectorSettings) throws(InjectionError) {
    type = annotations.text("auth-type", default: settings.authType)
    path = annotations.text("auth-path", default: settings.authPath)
    role = annotations.text("role")
    namespace = annotations.text("namespace", default: settings.namespace)
    minBackoff = try annotations.duration("auth-min-backoff", default: settings.minBackoff)
    maxBackoff = try annotations.duration("auth-max-backoff", default: settings.maxBackoff)
    exitsOnError = try annotations.flag("agent-auto-auth-exit-on-err", default: false)
    writesToken = try annotations.flag("agent-inject-token", default: false)
    self.settings = annotations.configuration("auth-config-")
  }

  var usesAccount: Bool { !Self.methodsWithoutAccount.contains(type) }

  /// The image can have Vault's agent, so another method is not a reason to refuse the pod.
  var warnings: [String] {
    if (Self.methodsWithoutAccount + ["jwt", "kubernetes"]).contains(type.lowercased()) { return [] }
    return ["Coffer's agent has no login with \"\(type)\": choose another auth-type, or an agent-image that has it"]
  }

  func check() throws(InjectionError) {
    if type.isEmpty { throw InjectionError("no Vault Auth Type found") }
    let hasRole = !role.isEmpty || settings.contains { $0.name == "role" && !$0.value.isEmpty }
    if type == "kubernetes" && !hasRole { throw InjectionError("no Vault role found") }
    if path.isEmpty { throw InjectionError("no Vault Auth Path found") }
  }

  /// The `auto_auth` section of the agent's configuration.
  func configuration(token: MountedAccountToken?, folder: String) -> JSONValue {
    var config = JSONObject(settings.map { ($0.name, JSONValue.string($0.value)) })
    if !role.isEmpty { config["role"] = .string(role) }
    if let token, config["token_path"] == nil { config["token_path"] = .string(token.path) }
    var method: JSONObject = ["type": .string(type), "mount_path": .string(path), "config": .object(config)]
    for (name, value) in [("namespace", namespace), ("min_backoff", minBackoff), ("max_backoff", maxBackoff)]
    where !value.isEmpty { method[name] = .string(value) }
    if exitsOnError { method["exit_on_err"] = true }
    let sinks = [Self.tokenFile] + (writesToken ? [ContainerPath.joined(folder, "token")] : [])
    return [
      "method": .object(method),
      "sink": .array(sinks.map { ["type": "file", "config": ["path": .string($0)]] }),
    ]
  }
}
