internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation

/// Follows the secrets from the resources to the workloads. A resource's `Ready` condition ends at the Secret, because
/// GitOps tools would otherwise stall on the commit that repairs a workload.
extension ClusterWorkloads {
  /// - Parameter pods: nil without the right to list them.
  mutating func addOutdatedPods(pods: [KubernetesObject]?, now: Timestamp) {
    let byNamespace = StringMap(grouping: pods ?? []) { $0.name.namespace }
    for (index, entry) in entries.enumerated() where !entry.replacedValues.all.isEmpty {
      entries[index].outdatedPods = (byNamespace[entry.name.namespace] ?? []).compactMap {
        entry.outdated($0, now: now)
      }
      guard entry.state == .ready else { continue }
      if pods == nil, !entry.endedValues(now: now).isEmpty {
        entries[index].state = .unknown
        entries[index].cause =
          "it is unknown whether a pod still has one of its dead values: that needs the right to list pods"
      } else if !entries[index].deadPods.isEmpty {
        entries[index].state = .notReady
      }
    }
  }

  /// A missing target is only a hint until a restart has failed, because it may be installed after the resource.
  /// - Parameter existing: the workloads of the types that the caller may list.
  mutating func addRestartProblems(existing: [ResourceType: Set<ObjectName>]) {
    for (index, entry) in entries.enumerated() where entry.state == .ready {
      let missing = entry.restarts.targets.filter { target in
        target.type.map { existing[$0]?.contains(target.name) == false } ?? true
      }
      if let failure = entry.restartFailure {
        entries[index].state = .notReady
        entries[index].cause = failure
      } else if let hint = entry.restarts.hint {
        entries[index].cause = hint
      } else if let target = missing.first, entry.cause.isEmpty {
        entries[index].cause =
          "its restart target \(target.reference) does not exist, or is of a kind that cannot be restarted"
      }
    }
  }

  /// Adds the workloads with agents that can get no pod, as while the injector is down.
  mutating func addRefusedPods(of objects: [(type: ResourceType, object: KubernetesObject)]) throws(KubernetesError) {
    let lacking = objects.filter { Self.lacksPods($0.type, $0.object) }
    if lacking.isEmpty { return }
    let events = try list(.event) { $0["reason"] == "FailedCreate" }
    for (type, object) in lacking {
      // The Events of a Deployment are at its ReplicaSet.
      let refusal =
        type == .deployment
        ? object.condition("ReplicaFailure")?.message
        : events.last { $0["involvedObject"]?["uid"] == .string(object.uid) }?["message"]?.stringValue
      guard let refusal, let agent = UsedSecrets(agentOf: object) else { continue }
      var entry = StatusEntry(type, object, .notReady)
      entry.hasAgent = true
      entry.secrets = agent
      entry.addRole(ofAgent: object)
      entry.workloads = ["\(type.kind)/\(object.name.name)"]
      entry.cause = "it cannot create a pod: \(refusal)"
      entries.append(entry)
    }
  }

  private static func lacksPods(_ type: ResourceType, _ object: KubernetesObject) -> Bool {
    func count(_ name: String) -> Int64 { object.status[name]?.int64Value ?? 0 }
    switch type {
    case .deployment: return object.condition("ReplicaFailure")?.status == .yes
    case .statefulSet: return count("replicas") < object.spec["replicas"]?.int64Value ?? 1
    case .daemonSet: return count("currentNumberScheduled") < count("desiredNumberScheduled")
    case .job: return count("active") + count("succeeded") + count("failed") == 0
    default: return false
    }
  }
}
