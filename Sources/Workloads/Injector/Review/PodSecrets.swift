package import JSONText
internal import Primitives

/// How the agent of a pod will log in, and the secrets that it will read. It lets a workload be checked before it is
/// applied.
package struct PodSecrets: Sendable, Equatable {
  package let account: String
  /// Of the account's token. Empty for the default audience of the cluster.
  package let audiences: [String]
  /// Of the auth method: its type, and its path without `auth/`.
  package let authType: String
  package let mount: String
  /// Of the auth method, below `namespace`.
  package let loginNamespace: String
  package let role: String
  /// The server's address; empty for that of the installation.
  package let address: String
  /// Of the login and the secrets, in the server.
  package let namespace: String
  package let templates: [PodTemplate]
  /// The workload must restart when a secret has changed, because its program reads the files only once.
  package let restartsOnChange: Bool

  /// - Parameters:
  ///   - object: a pod, or a workload with a template for pods.
  ///   - defaultNamespace: the injector's `-vault-namespace`.
  /// - Returns: nil if the pods get no agent, or one with its own configuration.
  package init?(_ object: JSONValue, defaultNamespace: String = "") throws(InjectionError) {
    let pod = try Self.pod(of: object)
    let annotations = Annotations(pod.metadata)
    guard try annotations.requestsInjection(), annotations.text("agent-configmap").isEmpty else { return nil }
    let settings = InjectorSettings(image: "")
    let name = pod.spec["serviceAccountName"]?.stringValue ?? ""
    account = name.isEmpty ? "default" : name
    audiences = try MountedAccountToken.find(in: pod, annotations)?.audience.flatMap { $0.isEmpty ? nil : [$0] } ?? []
    authType = annotations.text("auth-type", default: settings.authType)
    let path = annotations.text("auth-path", default: settings.authPath).split(separator: "/").map(String.init)
    // A namespace can come before it.
    let auth: Int? = path.dropLast().firstIndex(of: "auth")
    mount = path.dropFirst(auth.map { $0 + 1 } ?? 0).joined(separator: "/")
    loginNamespace = path.prefix(auth ?? 0).joined(separator: "/")
    let role = annotations.text("role")
    self.role = role.isEmpty ? annotations.text("auth-config-role") : role
    address = annotations.text("service")
    namespace = annotations.text("namespace", default: defaultNamespace)
    restartsOnChange = try annotations.flag("restart-on-change", default: false)
    templates = try RequestedSecret.all(in: annotations, folder: SecretVolumes.folder(annotations)).map {
      PodTemplate($0.name, $0.template(default: .map))
    }
  }

  /// The requests of all templates.
  package var calls: [TemplateCall] { templates.flatMap(\.calls) }

  /// Why nothing is known about the secrets of a pod or workload that asks for an agent; nil if it asks for none.
  package static func obstacle(_ object: JSONValue) throws(InjectionError) -> Obstacle? {
    let annotations = Annotations(try pod(of: object).metadata)
    if try annotations.requestsInjection() {
      return annotations.text("agent-configmap").isEmpty ? nil : .ownConfiguration
    }
    guard annotations["agent-inject"] == nil, let own = object["metadata"]?.objectValue else { return nil }
    return try Annotations(own).requestsInjection() ? .misplacedAnnotations : nil
  }

  package enum Obstacle: Sendable {
    /// The agent's configuration is in a ConfigMap.
    case ownConfiguration
    /// They are at the workload, not at the template of its pods.
    case misplacedAnnotations
  }

  private static func pod(of object: JSONValue) throws(InjectionError) -> Pod {
    let spec = object["spec"]?["jobTemplate"]?["spec"] ?? object["spec"]
    return try Pod(spec?["template"] ?? object)
  }
}
