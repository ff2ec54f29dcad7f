internal import CommandFramework
internal import JSONText
internal import KubernetesClient
internal import Primitives

/// `coffer kubernetes check-upgrade`, which fails if an upgrade would cost the Raft cluster its majority. The Helm
/// chart's `_upgrade.tpl` has the same rules, for deployment tools that let templates look up objects.
struct CheckUpgradeCommand: Command {
  private static let namespace: Flag<String> = Flag("namespace", default: "coffer", "The namespace of the server.")
  private static let nodes: Flag<Int64> = Flag(
    "nodes", default: 0, "The number of pods afterwards. By default, as now.")
  private static let checksum: Flag<String> = Flag(
    "checksum", "Of the new pods. If it is the present one, none restarts.")

  let words: [String] = ["kubernetes", "check-upgrade"]
  let synopsis: String = "Check that an upgrade would leave the server its majority"
  let usage: String = "STATEFULSET"
  let details: String = """
    Fails if a rolling update would stop a healthy node while another one is down, or if fewer pods
    would drop members of the cluster. The Helm chart runs it before a rollback, and with Argo CD
    before each sync. It uses the cluster and the rights of kubectl, and changes nothing.
    """
  let arity: Arity = .between(1, 1)
  let sharedFlags: SharedFlags = []
  let flags: [any AnyFlag] = [namespace, nodes, checksum]

  func run(_ call: Invocation) throws(CommandFailure) {
    let name = ObjectName(namespace: call[Self.namespace], name: call.argument(0))
    var pods: [KubernetesObject?] = []
    let restarts: Bool
    do throws(KubernetesError) {
      let api = APIServerClient(
        try ClusterAccess.find(variables: call.environment.variables), http: call.environment.http,
        version: call.environment.version)
      guard let set = try api.get(.statefulSet, name) else { return call.print("There is no server yet.") }
      restarts =
        set.spec["updateStrategy"]?["type"] != "OnDelete"
        && set.annotations["coffer.dev/pods"] != call[Self.checksum]
      for number in 0..<max(0, set.spec["replicas"]?.int64Value ?? 1) {
        pods.append(try api.get(.pod, ObjectName(namespace: name.namespace, name: "\(name.name)-\(number)")))
      }
    } catch { throw .remote("The cluster was not read: \(error)") }
    let kept = call[Self.nodes] > 0 ? min(pods.count, Int(clamping: call[Self.nodes])) : pods.count
    let members = (kept..<pods.count).filter { number in
      pods[number]?.labels["coffer.dev/removed"] != "true" && pods[number]?.labels["vault-initialized"] != "false"
    }.map { "\(name.name)-\($0)" }
    guard members.isEmpty else {
      throw .remote(
        "Fewer pods would drop members of the cluster. Remove these first, as an administrator:\n\n"
          + members.reversed().map { "    coffer operator raft remove-peer \($0)\n" }.joined() + Self.override)
    }
    // A rolling update of a StatefulSet begins with the highest ordinal, and ignores whether lower pods are ready.
    let ready = pods.prefix(kept).map { $0?.isBeingDeleted == false && Self.isReady($0) }
    if restarts, let down = ready.firstIndex(of: false), let healthy = ready.lastIndex(of: true), healthy > down {
      throw .remote(
        "The upgrade would stop \(name.name)-\(healthy) while \(name.name)-\(down) is not ready. Repair that pod first.\n"
          + Self.override)
    }
    call.print("The server keeps its majority.")
  }

  private static let override: String = "\nTo go on regardless, set server.upgradeWithoutMajority=true for one upgrade."

  private static func isReady(_ pod: KubernetesObject?) -> Bool {
    pod?.status["conditions"]?.arrayValue?.contains { $0["type"] == "Ready" && $0["status"] == "True" } == true
  }
}
