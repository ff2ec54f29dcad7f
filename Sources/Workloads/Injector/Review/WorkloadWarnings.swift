internal import JSONText
internal import Primitives

/// Finds problems in workloads whose pods get an agent.
struct WorkloadWarnings {
  private let settings: InjectorSettings

  init(_ settings: InjectorSettings) { self.settings = settings }

  func warnings(for workload: JSONValue) -> [String] {
    let spec = workload["spec"]?["jobTemplate"]?["spec"] ?? workload["spec"]
    guard let template = spec?["template"] else { return [] }
    do throws(InjectionError) {
      let pod = try Pod(template)
      let annotations = Annotations(pod.metadata)
      guard try annotations.requestsInjection() else { return misplacedAnnotations(workload, annotations) }
      // The token's volume is added later, so it cannot be checked here.
      let request = try AgentRequest(pod, annotations, settings, supportsNativeSidecars: false)
      try request.checkSettings()
      return try account(pod, request) + wrappedSecrets(annotations, request)
        + IneffectiveLimits.warnings(annotations, request.placement)
        + (annotations.text("agent-configmap").isEmpty ? request.configuration.login.warnings : [])
    } catch {
      return ["The pods will be refused: \(error)"]
    }
  }

  private func misplacedAnnotations(_ workload: JSONValue, _ annotations: Annotations) -> [String] {
    guard annotations["agent-inject"] == nil,
      let own = workload["metadata"]?.objectValue, (try? Annotations(own).requestsInjection()) == true
    else { return [] }
    let template = workload["spec"]?["jobTemplate"] == nil ? "spec.template" : "spec.jobTemplate.spec.template"
    return [
      "The annotation \(Annotations.prefix)agent-inject has no effect here: it belongs into \(template).metadata"
    ]
  }

  private func account(_ pod: Pod, _ request: AgentRequest) -> [String] {
    let account = pod.spec["serviceAccountName"]?.stringValue ?? ""
    guard account.isEmpty || account == "default", request.configuration.login.usesAccount else { return [] }
    return [
      "The pods log in with the ServiceAccount \"default\", which few roles admit: set serviceAccountName"
    ]
  }

  /// Version 2 of the KV engine returns metadata beside the secret, and the default templates write both, but `env`.
  private func wrappedSecrets(_ annotations: Annotations, _ request: AgentRequest) -> [String] {
    if !annotations.text("agent-configmap").isEmpty || request.configuration.defaultTemplate == .env { return [] }
    return request.configuration.secrets.filter { secret in
      !secret.hasOwnTemplate && secret.path.split(separator: "/").dropFirst().first == "data"
    }.map { secret in
      "The file \(secret.destination) will also contain metadata of the secret: "
        + "add a template that uses .Data.data, if \(secret.path) is in version 2 of the KV engine"
    }
  }
}
