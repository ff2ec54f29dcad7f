internal import CommandFramework
internal import HTTPClient
internal import InjectorServer
internal import JSONText
internal import KubernetesClient
internal import Primitives

/// `coffer kubernetes missing-agents`: lists and replaces pods that started without the agent for which they ask.
struct MissingAgentsCommand: Command {
  private static let namespace = Flag<String>("namespace", "Namespace of the pods. Default: all.")
  private static let replace = Flag<Bool>(
    "replace", "Evict these pods, so that their controllers create new ones with an agent.")

  let words = ["kubernetes", "missing-agents"]
  let synopsis = "List pods that started without their agent"
  let details = """
    Finds pods with the annotation vault.hashicorp.com/agent-inject that have no agent, because the
    injector was not available when they started. Uses the cluster of kubectl.

    -replace evicts one pod of each controller, if a new pod would get an agent. It respects
    PodDisruptionBudgets, and keeps Jobs and pods without a controller. Run it again for the other pods.

        $ coffer kubernetes missing-agents
        $ coffer kubernetes missing-agents -namespace=shop -replace
    """
  let sharedFlags: SharedFlags = [.format]
  let flags: [any AnyFlag] = [namespace, replace]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let findings: [MissingSidecars.Finding]
    do throws(KubernetesError) {
      let variables = call.environment.variables
      let client = APIServerClient(
        try ClusterAccess.find(variables: variables), http: CurlHTTPClient(variables: variables),
        version: call.environment.version)
      let namespace = call[Self.namespace]
      findings = try MissingSidecars(client, replacement: call[Self.replace] ? client : nil).check(
        namespace: namespace.isEmpty ? nil : namespace)
    } catch { throw .remote("\(error)") }
    if !output.isTable {
      return output.structured(
        .array(
          findings.map {
            [
              "namespace": .string($0.pod.namespace), "name": .string($0.pod.name),
              "evicted": .bool($0.action == .evicted), "reason": .string(Self.reason($0.action)),
            ]
          }))
    }
    if findings.isEmpty { return output.line("All pods that ask for an agent have one.") }
    let rows = findings.map { [$0.pod.namespace, $0.pod.name, Self.text($0.action)] }
    output.line(Table.aligned([["Namespace", "Pod", "Action"], ["---------", "---", "------"]] + rows))
  }

  private static func text(_ action: MissingSidecars.Finding.Action) -> String {
    switch action {
    case .reported: "none"
    case .evicted: "evicted"
    case .kept(let reason): "kept: " + reason
    }
  }

  private static func reason(_ action: MissingSidecars.Finding.Action) -> String {
    if case .kept(let reason) = action { reason } else { "" }
  }
}
