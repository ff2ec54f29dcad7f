internal import CommandFramework
internal import HTTPClient
internal import Handover
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import ResourceDefinitions

/// `coffer kubernetes take-over`: lets Coffer serve resources that another operator serves now.
struct TakeOverCommand: Command {
  static let undo = Flag<Bool>("undo", "Give the resources back to the original operator.")
  static let dryRun: Flag<Bool> = Flag("dry-run", "Only print the plan. Also with -undo.")
  static let force: Flag<Bool> = Flag("force", "Go on despite problems, and never undo.")
  static let timeout: Flag<TimeSpan> = Flag(
    "timeout", default: .minutes(2), "How long to wait for the plan, and then for the other operator.")
  static let namespace = Flag<String>("namespace", "With eso: only the stores and generators of this namespace.")
  static let operatorNamespace: Flag<String> = Flag(
    "operator-namespace", "Where Coffer's operator runs, if the cluster has several.")
  static let kubeconfig = Flag<String>("kubeconfig", "The kubeconfig file. By default, as for kubectl.")
  static let context = Flag<String>("context", "The context in the kubeconfig file.")

  let words = ["kubernetes", "take-over"]
  let synopsis = "Move resources from another operator to Coffer's"
  let usage = "vso|eso"
  let details = """
    vso   Stops the Vault Secrets Operator. Coffer's operator then serves its resources.
    eso   Moves the stores and generators for Vault. The External Secrets Operator goes on with all
          other providers.

    First, Coffer's operator rehearses each resource, and the command lists it as unchanged, replaced,
    different or failing. Only credentials with a lease are replaced, because they end with the login
    of the operator that created them. The command refuses if a working resource would fail or get
    another value. Otherwise it hands over, and waits until Coffer has served each resource.

    The exit status is 0 after a verified handover, or if there is nothing to take. It is 2 if the
    command refuses, or Coffer serves none of the resources that it was to take. It is 3 if single
    resources fail afterwards, and 4 if all that worked have failed, so that the handover was undone.

    The plan needs list on the operator's resources, Deployments, pods and Leases, get on CRDs, and
    create, get and delete on Secrets in the operator's namespace. The handover needs patch on VSO's
    Deployment, or on ESO's stores and generators. -undo also needs get on the resources, and with eso
    patch on their status and on ESO's Deployment.
    """
  let arity = Arity.exactly(1)
  let sharedFlags: SharedFlags = [.format]
  let flags: [any AnyFlag] = [undo, dryRun, force, timeout, namespace, operatorNamespace, kubeconfig, context]

  func run(_ call: Invocation) throws(CommandFailure) {
    guard let family = ResourceFamily(rawValue: call.argument(0)) else {
      throw .local("take-over knows vso and eso, not \"\(call.argument(0))\"")
    }
    if family == .vso, !call[Self.namespace].isEmpty {
      throw .local("-namespace is only for eso: the Vault Secrets Operator stops in all namespaces at once")
    }
    guard call[Self.timeout] >= .seconds(1), call[Self.timeout] <= .hours(1) else {
      throw .local("-timeout must be between 1s and 1h")
    }
    let output = try call.output()
    let variables = call.environment.variables
    let client: APIServerClient
    do throws(KubernetesError) {
      client = APIServerClient(
        try ClusterAccess.find(kubeconfig: call[Self.kubeconfig], context: call[Self.context], variables: variables),
        http: CurlHTTPClient(variables: variables), version: call.environment.version)
    } catch { throw .local(error.description) }
    let failure: CommandFailure?
    do throws(KubernetesError) { failure = try run(family, client, call, output) } catch {
      throw .remote(error.description)
    }
    if let failure { throw failure }
  }

  private func run(
    _ family: ResourceFamily, _ client: APIServerClient, _ call: Invocation, _ output: Output
  ) throws(KubernetesError) -> CommandFailure? {
    func named(_ flag: Flag<String>) -> String? { call[flag].isEmpty ? nil : call[flag] }
    let start = call.environment.clock.now()
    let sleep = { (time: TimeSpan) in
      call.environment.showProgress(
        "Waiting for the cluster: \(call.environment.clock.now().seconds - start.seconds) s")
      call.environment.sleep(time)
    }
    call.environment.showProgress("Reading the resources")
    var takeOver = try TakeOver(
      client, family, namespace: named(Self.namespace), operatorNamespace: named(Self.operatorNamespace),
      Waiting(timeout: call[Self.timeout], clock: call.environment.clock, sleep: sleep))
    let plan = call[Self.undo] ? try takeOver.planOfReturn() : try takeOver.plan(isDryRun: call[Self.dryRun])
    Self.show(plan, output)
    if !plan.isSafe, call[Self.dryRun] || !call[Self.force] {
      return .remote("The handover is not safe, and nothing has changed. Correct the problems, or use -force.")
    }
    if call[Self.dryRun] { return nil }
    // Standard output holds only the plan if a program reads it.
    let report = { (line: String) in output.isTable ? output.line(line) : call.warn(line) }
    let result =
      call[Self.undo]
      ? try takeOver.giveBack(report: report) : try takeOver.handOver(plan, mayUndo: !call[Self.force], report: report)
    switch result {
    case .verified:
      let served = "Coffer serves \(plan.resources.count(where: \.mustWork)) of \(plan.resources.count) resources"
      report("Verified: \(call[Self.undo] ? family.title + " syncs again" : served).")
      return nil
    case .nothingTaken(let reasons): return .remote(Self.list(reasons, "Coffer serves none of the resources:"))
    case .undone(let problems): return CommandFailure(status: 4, Self.list(problems, "The handover was undone:"))
    case .incomplete(let problems):
      if call[Self.undo] { return CommandFailure(status: 3, Self.list(problems, "The way back is not complete:")) }
      let scope = [Self.namespace, Self.kubeconfig, Self.context].compactMap { flag in
        named(flag).map { "-\(flag.name)=\($0) " }
      }
      let back = "coffer kubernetes take-over -undo \(scope.joined())\(family.rawValue)"
      return CommandFailure(
        status: 3, Self.list(problems, "The handover is not complete:") + "\nCorrect that, or go back with: \(back)")
    }
  }

  private static func list(_ problems: [String], _ title: String) -> String {
    ([title] + problems.map { "  " + PlainText.oneLine($0) }).joined(separator: "\n")
  }

  private static func show(_ plan: HandoverReport, _ output: Output) {
    guard output.isTable else {
      return output.structured([
        "ok": .bool(plan.isSafe), "resources": .array(plan.resources.map { .object($0.json) }),
        "warnings": .strings(plan.warnings), "problems": .strings(plan.problems),
      ])
    }
    var lines = plan.resources.map { entry in
      let restarts = entry.restarts.isEmpty ? "" : "restarts " + entry.restarts.joined(separator: ", ")
      let reason = [entry.reason, restarts].filter { !$0.isEmpty }.joined(separator: "; ")
      let padding = String(repeating: " ", count: 11 - entry.change.rawValue.count)
      return entry.change.rawValue + padding + PlainText.oneLine(entry.title + (reason.isEmpty ? "" : ": " + reason))
    }
    let counts = ResourceReport.Change.allCases.map { change in
      "\(plan.resources.count { $0.change == change }) \(change.rawValue)"
    }
    if !plan.resources.isEmpty { lines.append("Plan: " + counts.joined(separator: ", ")) }
    lines += plan.warnings.map { "Warning: " + PlainText.oneLine($0) }
    lines += plan.resources.filter(\.blocks).map {
      "Problem: \($0.title) works now, but would \($0.change == .failing ? "fail" : "change")"
    }
    lines += plan.problems.map { "Problem: " + PlainText.oneLine($0) }
    for line in lines { output.line(line) }
  }
}
