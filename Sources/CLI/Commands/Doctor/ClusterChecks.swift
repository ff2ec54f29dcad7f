internal import CommandFramework
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import ResourceDefinitions
internal import WorkloadStatus

/// The doctor's checks that need the Kubernetes API: whether most of the server's pods share a machine, which
/// Secrets the operator has frozen (users see those as `Held`), which agents fail, and which namespaces log in as the
/// operator.
struct ClusterChecks {
  let cluster: any KubernetesAPI

  func findings() -> [DoctorFinding] {
    check("placement", placement) + check("held secrets", frozenSecrets) + check("agents", failingAgents)
      + check("operator's identity", ownIdentityUses)
  }

  private func check(_ name: String, _ body: () throws(KubernetesError) -> [DoctorFinding]) -> [DoctorFinding] {
    do throws(KubernetesError) { return try body() } catch { return [DoctorFinding(.skipped, name, "\(error)")] }
  }

  private func placement() throws(KubernetesError) -> [DoctorFinding] {
    let pods = try cluster.list(.pod, namespace: nil, selector: "component=server,vault-sealed")
      .objects
    var sets: StringMap<[KubernetesObject]> = [:]
    for pod in pods { if let owner = pod.owners.first?["uid"]?.stringValue { sets[owner, default: []].append(pod) } }
    return sets.values.filter { $0.count > 1 }.compactMap { pods in
      let machines = pods.compactMap { $0.spec["nodeName"]?.stringValue }
      guard let machine = machines.first(where: { name in 2 * machines.count { $0 == name } > pods.count }) else {
        return nil
      }
      if hasOneMachine {
        return DoctorFinding(
          .warning, "placement",
          "all pods of the server in \(pods[0].name.namespace) run on the machine \(machine), which is the only one",
          advice: "add machines, or run one pod: set nodes: 1 in the chart's preset")
      }
      return DoctorFinding(
        .warning, "placement",
        "most pods of the server in \(pods[0].name.namespace) run on the machine \(machine), so its loss stops the server",
        advice:
          "move one pod after the other: kubectl cordon the machine, delete the pod with its volume claims (and so "
          + "its audit log), and wait until it has rejoined")
    }
  }

  /// False without the right to list the machines.
  private var hasOneMachine: Bool {
    let type = ResourceType(group: "", version: "v1", kind: "Node", plural: "nodes", isNamespaced: false)
    return (try? cluster.list(type, namespace: nil, selector: ""))?.objects.count == 1
  }

  private func failingAgents() throws(KubernetesError) -> [DoctorFinding] {
    let pods = try ClusterWorkloads(cluster, namespace: nil, pause: nil).entries.filter {
      $0.hasAgent && $0.state != .ready && !$0.cause.isEmpty
    }
    if pods.isEmpty { return [] }
    let names = pods.map(\.name.description).listed(atMost: 10)
    return [
      DoctorFinding(
        .warning, "agents", "the agents of these pods are missing or fail: " + names, advice: "coffer kubernetes status"
      )
    ]
  }

  private func ownIdentityUses() throws(KubernetesError) -> [DoctorFinding] {
    try OwnIdentityUse.all(cluster).map { use in
      let text = PlainText.oneLine(
        "these namespaces log in to \(use.role) as the operator itself: " + use.namespaces.joined(separator: ", "))
      if use.isLimited { return DoctorFinding(.info, "operator's identity", text) }
      return DoctorFinding(
        .warning, "operator's identity", text + "; a store in any other namespace can do the same",
        advice: "set serviceAccountRef in their stores, or list the namespaces in the chart's "
          + "operator.ownIdentityNamespaces (the operator's flag -own-identity-namespaces)")
    }
  }

  private func frozenSecrets() throws(KubernetesError) -> [DoctorFinding] {
    func isFrozen(_ object: KubernetesObject) -> Bool {
      object.status["conditions"]?.arrayValue?.contains { $0["type"] == "Ready" && $0["reason"] == "SecretHeld" }
        == true
    }
    var names: [String] = []
    for type in ResourceKind.types(.freezesSecret) {
      do throws(KubernetesError) {
        names += try cluster.list(type, namespace: nil, where: isFrozen).map { "\(type.kind) \($0.name)" }
      } catch { if !error.isNotFound { throw error } }
    }
    if names.isEmpty { return [] }
    return [
      DoctorFinding(
        .failure, "held secrets",
        "the Secrets of these may have values that the server has lost: " + names.joined(separator: ", "),
        advice: "keep the values with coffer kubernetes import-secrets, or drop them with release-secrets")
    ]
  }
}
