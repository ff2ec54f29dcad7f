internal import JSONText
internal import Primitives

/// What the annotations of a pod ask for, completed by the settings of the installation.
struct AgentRequest {
  let placement: AgentPlacement
  let configuration: SidecarConfiguration
  let secretVolumes: SecretVolumes
  /// The containers that mount the secrets. Nil for all.
  let selectedContainers: [String]?
  let sharesProcessNamespace: Bool?
  private let annotations: Annotations
  private let image: String
  private let hasOwnConfiguration: Bool
  private let token: MountedAccountToken?
  private let volumesOfAgent: AgentVolumes
  private let resources: ContainerResources
  private let securityContext: SecurityContext
  private let environment: SidecarEnvironment
  private let revokesOnShutdown: Bool
  private let revocationDelay: Int64
  private let copiedMounts: [JSONObject]

  init(
    _ pod: Pod, _ annotations: Annotations, _ settings: InjectorSettings, supportsNativeSidecars: Bool
  ) throws(InjectionError) {
    self.annotations = annotations
    hasOwnConfiguration = !annotations.text("agent-configmap").isEmpty
    placement = try AgentPlacement(
      annotations, usesNativeSidecars: settings.usesNativeSidecars, supportsNativeSidecars: supportsNativeSidecars,
      hasOwnConfiguration: hasOwnConfiguration)
    let folder = SecretVolumes.folder(annotations)
    configuration = try SidecarConfiguration(annotations, settings, folder: folder)
    secretVolumes = SecretVolumes(folder: folder, secrets: configuration.secrets)
    resources = try ContainerResources(annotations, settings)
    securityContext = try SecurityContext(annotations, settings, pod: pod)
    environment = SidecarEnvironment(annotations, settings, connection: configuration.connection, pod: pod)
    revokesOnShutdown = try annotations.flag("agent-revoke-on-shutdown", default: settings.revokesOnShutdown)
    revocationDelay = try annotations.integer("agent-revoke-grace", default: 5)
    if revocationDelay < 0 {
      throw .invalid(Annotations.prefix + "agent-revoke-grace", "\(revocationDelay)", "a number of seconds")
    }
    let selected = annotations.list("agent-inject-containers")
    selectedContainers = selected.isEmpty ? nil : selected
    let sharing = "agent-share-process-namespace"
    sharesProcessNamespace = annotations[sharing] == nil ? nil : try annotations.flag(sharing, default: false)
    image = annotations.text("agent-image", default: settings.image)
    token = try MountedAccountToken.find(in: pod, annotations)
    volumesOfAgent = AgentVolumes(
      annotations, placement, hasPersistentCache: configuration.cache.isPersistent(placement))
    copiedMounts = volumesOfAgent.copiedMounts(from: pod)
  }

  /// Checks what does not depend on the pod's volumes, so it is also possible before the pod exists.
  func checkSettings() throws(InjectionError) {
    if image.isEmpty { throw InjectionError("no Vault image found") }
    try IneffectiveLimits.check(annotations, secrets: configuration.secrets)
    if hasOwnConfiguration { return }
    try configuration.login.check()
    if configuration.connection.address.isEmpty { throw InjectionError("no Vault address found") }
  }

  func checkToken() throws(InjectionError) {
    if token == nil && configuration.login.usesAccount {
      throw InjectionError("failed to find service account volume mount")
    }
  }

  var volumes: [JSONObject] { secretVolumes.volumes + volumesOfAgent.volumes + [token?.addedVolume].compactMap { $0 } }

  // MARK: Containers

  func initContainer() throws(InjectionError) -> JSONObject {
    try patched(container("vault-agent-init", isInit: true), by: "agent-init-json-patch")
  }

  func sidecar() throws(InjectionError) -> JSONObject {
    var sidecar = container("vault-agent", isInit: false)
    if revokesOnShutdown {
      let command = SidecarCommand.revoke(after: revocationDelay, configuration.connection)
      sidecar["lifecycle"] = ["preStop": ["exec": ["command": .strings(command)]]]
    }
    if case .native(let writesFirst) = placement.sidecar {
      sidecar["restartPolicy"] = "Always"
      if writesFirst { sidecar["startupProbe"] = startupProbe }
      sidecar["livenessProbe"] = problemProbe
    }
    return try patched(sidecar, by: "agent-json-patch")
  }

  private func container(_ name: String, isInit: Bool) -> JSONObject {
    let command = SidecarCommand.start(hasOwnConfiguration: hasOwnConfiguration, isInit: isInit)
    var variables = environment.common
    if hasOwnConfiguration {
      variables += configuration.connection.variables.map { SidecarEnvironment.variable($0.name, $0.value) }
    } else {
      let text = configuration.json(placement, token: token, folder: secretVolumes.folder, exits: isInit)
      variables.append(SidecarEnvironment.variable("VAULT_CONFIG", Base64.encode(text.bytes)))
    }
    var container: JSONObject = [
      "name": .string(name), "image": .string(image), "command": .strings(command.prefix(2)),
      "args": .strings(command.dropFirst(2)), "env": .array(variables), "resources": resources.json,
      "volumeMounts": .array(mounts(isInit: isInit).map { .object($0) }),
    ]
    container["securityContext"] = securityContext.json
    return container
  }

  /// Kubernetes refuses containers that mount two volumes at the same path.
  private func mounts(isInit: Bool) -> [JSONObject] {
    let home: JSONObject = [
      "name": .string(AgentVolumes.homeVolume(isInit: isInit)), "mountPath": .string(AgentVolumes.home),
    ]
    var mounts = [home]
    if let token { mounts.append(token.mount) }
    var paths: StringSet = []
    return (mounts + secretVolumes.mounts + volumesOfAgent.mounts + copiedMounts).filter {
      paths.insert($0["mountPath"]?.stringValue ?? "").inserted
    }
  }

  /// The agent ends itself if it cannot read a secret, so the probe only has to notice an agent that hangs.
  private var startupProbe: JSONValue {
    let files = [AutomaticLogin.tokenFile] + configuration.secrets.map(\.destination)
    return [
      "exec": ["command": .strings(SidecarCommand.areFilesWritten(files))],
      "periodSeconds": 1, "timeoutSeconds": 5, "failureThreshold": 600,
    ]
  }

  /// Turns the agent's problems into Events, which it has no right to write. It never restarts the agent.
  private var problemProbe: JSONValue {
    [
      "exec": ["command": .strings(SidecarCommand.hasNoProblem)], "periodSeconds": 60, "timeoutSeconds": 10,
      "failureThreshold": .int(Int64(Int32.max)),
    ]
  }

  private func patched(_ container: JSONObject, by name: String) throws(InjectionError) -> JSONObject {
    let text = annotations.text(name)
    if text.isEmpty { return container }
    do throws(JSONPatch.Failure) {
      guard case .object(let patched) = try JSONPatch(text).applied(to: .object(container)) else {
        throw JSONPatch.Failure("the result is not a JSON object")
      }
      return patched
    } catch {
      throw InjectionError("\(Annotations.prefix)\(name): \(error)")
    }
  }
}
