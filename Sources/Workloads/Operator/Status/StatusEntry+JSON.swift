package import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation

extension StatusEntry {
  package var json: JSONValue {
    let causes = [cause, OutdatedPod.summary(of: deadPods + outdatedPods.filter { $0.dead == nil })].filter {
      !$0.isEmpty
    }
    return [
      "kind": .string(kind), "namespace": .string(name.namespace), "name": .string(name.name),
      "state": .string(state.rawValue), "cause": .string(causes.joined(separator: "; ")),
      "created": created.map { .string($0.rfc3339) } ?? .null, "paths": .strings(secrets.paths),
      "paths_are_complete": .bool(secrets.isComplete), "secret": .string(target ?? ""),
      "workloads": .strings(workloads), "watch_is_down": .bool(isWatchDown),
      "dead_credentials": .array(deadPods.map(\.json)),
      "outdated_pods": .array(outdatedPods.filter { $0.dead == nil }.map(\.json)),
      "roles": .array(roles.map { ["mount": .string($0.mount), "name": .string($0.name)] }),
    ]
  }
}

extension OutdatedPod {
  var json: JSONValue {
    [
      "pod": .string(pod.name.name), "container": .string(container),
      "ended": dead?.end.map { .string($0.rfc3339) } ?? .null, "command": .string(command),
    ]
  }
}

extension SecretUser {
  package var json: JSONValue {
    [
      "namespace": .string(namespace), "workload": .string(workload), "through": .string(source),
      "path": path.map { .string($0) } ?? .null,
    ]
  }
}
