internal import JSONText
internal import Kernel
internal import KubernetesClient
internal import Primitives
internal import WorkloadStatus

extension KubernetesReferences {
  /// The gaps name no object, because the caller may have no right on the cluster.
  init(_ status: ClusterWorkloads) {
    let paths = StringSet(status.entries.flatMap(\.secrets.paths).map { Self.withoutIssuer($0) })
    self.init { spellings in
      spellings.contains { paths.contains($0) } || status.users(ofExactly: spellings).contains { $0.path != nil }
    }
    if !status.forbidden.isEmpty {
      gaps.append("The server may not list these Kubernetes resources: \(status.forbidden.joined(separator: ", ")).")
    }
    let users = status.users(of: "/")
    if users.contains(where: { $0.path == nil }) || status.entries.contains(where: { !$0.secrets.isComplete }) {
      gaps.append("Some Kubernetes resources or agents do not tell all their paths: see `coffer kubernetes status`.")
    }
    roles = status.entries.flatMap { $0.json["roles"]?.arrayValue ?? [] }.map {
      (mount: $0["mount"]?.stringValue ?? "", name: $0["name"]?.stringValue ?? "")
    }
    // Only the entry of a pod has the role of its agent, and a CronJob has no pod most of the time.
    let running = StringSet(
      status.entries.filter(\.hasAgent).flatMap { pod in pod.workloads.map { pod.name.namespace + "/" + $0 } })
    if users.contains(where: { $0.source == "agent" && !running.contains($0.namespace + "/" + $0.workload) }) {
      roles.append((mount: "", name: ""))
    }
  }

  /// `pki/issue/web` for `pki/issuer/second/issue/web`.
  private static func withoutIssuer(_ path: String) -> String {
    let segments = path.split(separator: "/").map { String($0) }
    guard segments.count > 4, segments[segments.count - 4] == "issuer",
      ["issue", "sign"].contains(segments[segments.count - 2])
    else { return path }
    return (Array(segments.dropLast(4)) + Array(segments.suffix(2))).joined(separator: "/")
  }
}
