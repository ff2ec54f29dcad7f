internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation

/// What a pod, or the template of a workload, gets from Secrets and from its agent.
struct Workload {
  /// Their templates count also while they have no pods.
  static let types: [ResourceType] = [
    .deployment, .statefulSet, .daemonSet, .job,
    ResourceType(group: "batch", version: "v1", kind: "CronJob", plural: "cronjobs"),
  ]

  let namespace: String
  /// As `Kind/name`. A pod has the name of its controller.
  let name: String
  /// The names of Secrets.
  let secrets: StringSet
  let agent: UsedSecrets?

  /// Nil if it needs no secrets, or has ended.
  init?(_ type: ResourceType, _ object: KubernetesObject) {
    let hasEnded =
      ["Succeeded", "Failed"].contains(object.status["phase"]?.stringValue ?? "")
      || object.status["completionTime"] != nil
    if hasEnded { return nil }
    namespace = object.name.namespace
    name = (type == .pod ? object.controllingWorkload?.reference : nil) ?? "\(type.kind)/\(object.name.name)"
    secrets = PodSecretUse(.object(object.spec)).all
    agent = UsedSecrets(agentOf: object)
    if secrets.isEmpty, agent == nil { return nil }
  }
}
