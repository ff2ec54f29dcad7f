internal import CommandFramework
internal import KubernetesClient
internal import Primitives

/// `coffer kubernetes check-upgrade`, which fails if an upgrade would cost the Raft cluster its majority, replace the
/// server by a drill, or switch TLS unasked. The Helm chart's hook runs it.
struct CheckUpgradeCommand: Command {
  private static let namespace: Flag<String> = Flag("namespace", default: "coffer", "The namespace of the server.")
  private static let nodes: Flag<Int64> = Flag(
    "nodes", default: 0, "The number of pods afterwards. By default, as now.")
  private static let checksum: Flag<String> = Flag(
    "checksum", "Of the new pods. If it is the present one, none restarts.")
  private static let drill: Flag<Bool> = Flag("drill", "The new pod is a drill, which may only replace another drill.")
  private static let scheme: Flag<String> = Flag(
    "scheme", "Of the new pods, http or https. A server that is installed must have the same.")
  private static let withoutMajority: Flag<Bool> = Flag("without-majority", "Do not check the majority.")

  private static let override: String = "\nTo go on regardless, set server.upgradeWithoutMajority=true for one upgrade."
  /// How long a pod of an unfinished rollout may take to become ready before that rollout counts as failed.
  private static let startSeconds: Int = 15

  let words: [String] = ["kubernetes", "check-upgrade"]
  let synopsis: String = "Check that an upgrade would leave the server its majority"
  let usage: String = "STATEFULSET"
  let details: String = """
    Fails if a rolling update would stop a healthy node while another one is down, if fewer pods
    would drop members of the cluster, if a drill would replace the server, or if the server has
    another scheme than -scheme. A node that is down because of the last rollout does not count, so
    the correction of that rollout passes.

    The Helm chart runs it before each installation, upgrade and rollback. It uses the cluster and
    the rights of kubectl, and changes nothing.
    """
  let arity: Arity = .between(1, 1)
  let sharedFlags: SharedFlags = []
  let flags: [any AnyFlag] = [namespace, nodes, checksum, drill, scheme, withoutMajority]

  func run(_ call: Invocation) throws(CommandFailure) {
    try checkScheme(call)
    var secondsLeft = Self.startSeconds
    while let rollout = try read(call, { (api, name) throws(KubernetesError) in try ServerRollout(api, name) }) {
      if call[Self.drill], !rollout.isDrill {
        throw .remote(
          "server.restore.drill is for a second installation: it would replace this server by a copy that forgets all "
            + "changes.")
      }
      if call[Self.withoutMajority] { return call.print("The majority was not checked.") }
      switch rollout.verdict(nodes: Int(clamping: call[Self.nodes]), checksum: call[Self.checksum]) {
      case .safe: return call.print("The server keeps its majority.")
      case .dropsMembers(let members):
        throw .remote(
          "Fewer pods would drop members of the cluster. Remove these first, as an administrator:\n\n"
            + members.map { "    coffer operator raft remove-peer \($0)\n" }.joined() + Self.override)
      case .losesMajority(let stopped, let down):
        throw .remote(
          "The upgrade would stop \(stopped) while \(down) is not ready. Repair that pod first.\n" + Self.override)
      case .corrects(let down):
        guard secondsLeft > 0 else {
          return call.print("The last rollout has failed at \(down). This one replaces it.")
        }
        secondsLeft -= 1
        call.environment.sleep(.seconds(1))
      }
    }
    call.print("No server runs, so there is no majority to check.")
  }

  private func checkScheme(_ call: Invocation) throws(CommandFailure) {
    guard let text = call.given(Self.scheme) else { return }
    guard let wanted = ServerScheme(rawValue: text) else { throw .local("-scheme must be http or https") }
    let installed = try read(call) { (api, name) throws(KubernetesError) in try ServerScheme.installed(api, name) }
    if let installed, installed != wanted { throw .remote(installed.advice) }
  }

  private func read<Value>(
    _ call: Invocation, _ body: (any KubernetesAPI, ObjectName) throws(KubernetesError) -> Value
  ) throws(CommandFailure) -> Value {
    do throws(KubernetesError) {
      let api = APIServerClient(
        try ClusterAccess.find(variables: call.environment.variables), http: call.environment.http,
        version: call.environment.version)
      return try body(api, ObjectName(namespace: call[Self.namespace], name: call.argument(0)))
    } catch { throw .remote("The cluster was not read: \(error)") }
  }
}
