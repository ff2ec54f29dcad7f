internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import ResourceDefinitions

/// The doctor's checks that need the Kubernetes API: whether most of the server's pods share a machine, and which
/// Secrets the operator has frozen (users see those as `Held`).
struct ClusterChecks {
  let cluster: any KubernetesAPI

  func findings() -> [DoctorFinding] { check("placement", placement) + check("held secrets", frozenSecrets) }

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
      return DoctorFinding(
        .warning, "placement",
        "most pods of the server in \(pods[0].name.namespace) run on the machine \(machine), so its loss stops the server",
        advice: "move one after the other, as after a lost machine: docs/operate/disaster-recovery.md")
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
