internal import CommandFramework
internal import HTTPClient
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import WorkloadStatus

/// `coffer kubernetes status`: shows what delivers secrets in a cluster, and who gets a secret.
struct KubernetesStatusCommand: Command {
  private static let namespace = Flag<String>("namespace", "Only this namespace. Default: all.")
  private static let kubeconfig = Flag<String>("kubeconfig", "The kubeconfig file. By default, as for kubectl.")
  private static let context = Flag<String>("context", "The context in the kubeconfig file.")

  private static let loginKinds: StringSet = ["VaultAuth", "VaultConnection", "SecretStore", "ClusterSecretStore"]

  let words = ["kubernetes", "status"]
  let synopsis = "List the resources and pods that get secrets, or those that get one secret"
  let usage = "[PATH]"
  let details = """
    Lists the resources of the operator and the pods with an agent: their state, their age, their
    paths on the server, and the workloads that get these. Below the table is the cause for each one
    that is not ready, and the exit status is then 2. It also names the pods that have started with
    older values, and the resources whose watch is down. The table leaves out logins and stores that
    are ready.

    A resource is not ready here, whatever its own condition says, if a pod still has a value that no
    longer works, or if a rollout restart has failed. Its state is Unknown while no operator runs.

    With a path, it lists the workloads that get this secret. A folder ends with a slash.

        $ coffer kubernetes status -namespace=shop
        $ coffer kubernetes status secret/shop/database

    It uses the cluster and the rights of kubectl. It reads no Secret, and needs no login to the server.
    """
  let arity = Arity.between(0, 1)
  let sharedFlags: SharedFlags = [.format]
  let flags: [any AnyFlag] = [namespace, kubeconfig, context]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    if call.arguments.first?.isEmpty == true { throw .local("The path is empty.") }
    let status: ClusterWorkloads
    do throws(KubernetesError) {
      let variables = call.environment.variables
      let namespace = call[Self.namespace]
      let client = APIServerClient(
        try ClusterAccess.find(kubeconfig: call[Self.kubeconfig], context: call[Self.context], variables: variables),
        http: CurlHTTPClient(variables: variables), version: call.environment.version)
      status = try ClusterWorkloads(client, namespace: namespace.isEmpty ? nil : namespace)
    } catch { throw .local("The cluster was not read: \(error)") }
    if !status.forbidden.isEmpty {
      call.warn("The answer is incomplete, because you may not list " + status.forbidden.joined(separator: ", "))
    }
    if let path = call.arguments.first { return show(status.users(of: path), of: path, output) }
    show(status.entries, now: call.environment.clock.now(), output)
    if status.entries.contains(where: { $0.state != .ready }) { throw CommandFailure(status: 2) }
  }

  private func show(_ entries: [StatusEntry], now: Timestamp, _ output: Output) {
    guard output.isTable else { return output.structured(.array(entries.map(\.json))) }
    if entries.isEmpty { return output.line("There are no resources of the operator, and no pods with an agent.") }
    let shown = entries.filter { !Self.loginKinds.contains($0.kind) || $0.state != .ready || !$0.cause.isEmpty }
    let rows = (shown.isEmpty ? entries : shown).map { entry in
      [
        entry.name.namespace, "\(entry.kind)/\(entry.name.name)", entry.state.rawValue,
        entry.created.map { Self.age(now - $0) } ?? "",
        (entry.secrets.paths + (entry.secrets.isComplete ? [] : ["?"])).joined(separator: ","),
        entry.workloads.joined(separator: ","),
      ].map(PlainText.oneLine)
    }
    output.line(Table.text(header: ["Namespace", "Object", "State", "Age", "Secrets", "Workloads"], rows: rows))
    let causes = entries.flatMap { entry in
      ([entry.cause] + entry.outdatedPods.map(\.text)).filter { !$0.isEmpty }.map { (entry: entry, text: $0) }
    }
    // During an outage, all resources have the same cause.
    let sharing = StringMap(grouping: causes) { Self.withoutRequest($0.text, of: $0.entry) }
    for text in causes.map({ Self.withoutRequest($0.text, of: $0.entry) }).withoutDuplicates() {
      guard let all = sharing[text], let first = all.first else { continue }
      let names =
        all.prefix(3).map { "\($0.entry.kind) \($0.entry.name)" } + (all.count > 3 ? ["\(all.count - 3) more"] : [])
      output.line("\n" + PlainText.oneLine("\(names.joined(separator: ", ")): \(all.count > 1 ? text : first.text)"))
    }
  }

  /// An error names the path of its request, which the table has already.
  private static func withoutRequest(_ cause: String, of entry: StatusEntry) -> String {
    entry.secrets.paths.reduce(cause) { $0.replacing("/v1/" + $1, with: "/v1/…") }
  }

  private func show(_ users: [SecretUser], of path: String, _ output: Output) {
    guard output.isTable else { return output.structured(.array(users.map(\.json))) }
    if users.isEmpty { return output.line("No resource and no agent requests \(path).") }
    let rows = users.map { [$0.namespace, $0.workload, $0.source, $0.path ?? "?"].map(PlainText.oneLine) }
    output.line(Table.text(header: ["Namespace", "Workload", "Through", "Secret"], rows: rows))
    if users.contains(where: { $0.path == nil }) {
      output.line("\n? means that some of its paths are not known here, so it may get this secret.")
    }
  }

  /// In the largest unit of which there are two.
  private static func age(_ span: TimeSpan) -> String {
    let seconds = max(0, span.seconds)
    let units: [(size: Int64, name: String)] = [(86400, "d"), (3600, "h"), (60, "m")]
    return units.first { seconds >= 2 * $0.size }.map { "\(seconds / $0.size)\($0.name)" } ?? "\(seconds)s"
  }
}
