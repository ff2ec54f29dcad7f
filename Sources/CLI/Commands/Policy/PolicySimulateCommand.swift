internal import AccessPolicy
internal import Client
internal import CommandFramework
internal import IdentityTemplates
internal import JSONText
internal import Primitives

struct PolicySimulateCommand: Command {
  let words = ["policy", "simulate"]
  let synopsis = "Replay the requests of an audit log against changed policies"
  let details = """
    Checks each request in the log against the policies. Shows which requests would now be denied,
    which would now be allowed, and which permissions in the -policy files no request used. Other
    policies are the built-in ones or, with -server, those on the server. Audit logs contain hashes
    of parameter values, so rules that compare values cannot be evaluated. The command counts the
    requests that it could not evaluate.

        $ coffer policy simulate -audit=/var/log/coffer/audit.log -policy=team=team.hcl -server

    The exit status is 0 if no previously allowed request would be denied or need approval, 2 if one
    would, and 1 if the log or a policy cannot be used, or if all requests in the log used a root
    token.

    Logs can have any size, and -audit=- reads standard input. A request is not evaluated if it depends
    on an unknown policy, an unknown value of a template, or the value of a parameter. Only the server's
    own paths are assumed to need sudo. A login is recognized only if its mount has one segment.
    """
  let sharedFlags: SharedFlags = [.client, .format]
  private let logs = Flag<[String]>("audit", "Log file of an audit device. Repeatable.")
  private let given = Flag<KeyValueFlag>(
    "policy", "Policy and its file, as NAME=FILE or NAMESPACE/:NAME=FILE. Repeatable.")
  private let server = Flag<Bool>("server", "Read entities and all other policies from the server.")
  var flags: [any AnyFlag] { [logs, given, server] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    if call[logs].isEmpty { throw .local("Missing audit log: use -audit=FILE") }
    var replay = LogReplay(client: call[server] ? try call.client().inRootNamespace : nil)
    for (name, file) in call[given].entries { try replay.policies.add(PolicyName(qualified: name), file: file, call) }
    var simulation = Simulation()
    for path in call[logs] { try replay.evaluate(logAt: path, &simulation, call) }
    var unused: [Simulation.Unused] = []
    for (name, _) in call[given].entries {
      guard case .policy(let policy) = try replay.policies.find(PolicyName(qualified: name), call) else { continue }
      let level = PolicyLevel([policy], in: PolicyName(qualified: name).namespace, subject: nil)
      unused += simulation.unused(PolicySet([level], target: level.namespace).rules(of: policy.name))
    }
    let report = SimulationReport(simulation: simulation, unused: unused)
    if output.isTable { for line in report.lines { output.line(line) } } else { output.structured(report.json) }
    if simulation.restricts { throw CommandFailure(status: 2) }
    // An empty check must not pass.
    if simulation.ofRoot == simulation.requests {
      throw .local("The log contains no requests that policies decide about")
    }
  }
}

/// Evaluates the requests of a log against the policies. Policy sets are cached by policy names and entity.
private struct LogReplay {
  private struct CachedPolicySet {
    let set: PolicySet
    let unknownPolicy: String?
  }

  /// Maximum number of cached policy sets, and of cached entities.
  private static let maxCached = 4096

  var policies: PolicySources
  private let client: APIClient?
  private var sets: [[ByteKey]: CachedPolicySet] = [:]
  private var subjects: StringMap<TemplateSubject?> = [:]

  init(client: APIClient?) {
    self.client = client
    policies = PolicySources(client: client)
  }

  /// Memory use depends on the size of the report, not on the size of the log.
  mutating func evaluate(logAt path: String, _ simulation: inout Simulation, _ call: Invocation) throws(CommandFailure)
  {
    var failure: CommandFailure?
    var isLog = false
    try call.environment.lines(of: path) { line in
      switch line {
      case .whole(let bytes) where bytes.isEmpty: return true
      case .whole(let bytes), .unfinished(let bytes):
        switch AuditedRequest.read(bytes) {
        case .unreadable: simulation.countUnreadable()
        case .other: isLog = true
        case .request(let request):
          isLog = true
          do throws(CommandFailure) { try evaluate(request, &simulation, call) } catch { failure = error }
        }
      case .tooLong: simulation.countUnreadable()
      }
      return failure == nil
    }
    if let failure { throw failure }
    // An empty check must not pass: it would hide a wrong file name.
    if !isLog { throw .local("Error reading the log: \(path) contains no audit entries") }
  }

  private mutating func evaluate(
    _ request: AuditedRequest, _ simulation: inout Simulation, _ call: Invocation
  ) throws(CommandFailure) {
    if request.policies == [.root] { return simulation.countRoot() }
    let rights = RouteAccess.of(request.operation, path: request.path, mount: request.mount)
    if rights == .open { return simulation.add(request, .allowed([])) }
    guard request.hasAllPolicies else {
      return simulation.countNotEvaluated("the log does not say from which namespaces the token's policies are")
    }
    let cached = try set(request, call)
    if let name = cached.unknownPolicy {
      return simulation.countNotEvaluated("unknown policy \"\(name)\": pass it with -policy, or use -server")
    }
    let question = AccessRequest(
      request.operation, path: request.path, parameters: request.parameters, wrapTTL: request.wrapTTL,
      needsSudo: rights == .policies(needsSudo: true))
    simulation.add(
      request, cached.set.judge(question, isHidden: AuditedRequest.isHidden, knowsSubject: request.entityID.isEmpty))
  }

  private mutating func set(_ request: AuditedRequest, _ call: Invocation) throws(CommandFailure) -> CachedPolicySet {
    let key =
      ([request.entityID, request.namespace, request.tokenNamespace]
      + request.policies.flatMap { [$0.namespace, $0.name] }).map(ByteKey.init)
    if let cached = sets[key] { return cached }
    let entity = try subject(request.entityID, in: request.tokenNamespace, call)
    let (set, unknown): (PolicySet, PolicyName?) = try policies.set(
      request.policies.filter { $0.name != Policy.rootName }, home: request.tokenNamespace, target: request.namespace,
      subject: entity, call)
    let cached = CachedPolicySet(set: set, unknownPolicy: unknown?.qualified)
    if sets.count >= Self.maxCached { sets = [:] }
    sets[key] = cached
    return cached
  }

  /// The current entity. Its groups are not read, so rules with group templates are not evaluated.
  private mutating func subject(_ id: String, in namespace: String, _ call: Invocation) throws(CommandFailure)
    -> TemplateSubject?
  {
    guard let client, !id.isEmpty else { return nil }
    if let cached = subjects[id] { return cached }
    let secret = try call.attempt("Error reading entity \(id)") { () throws(APIError) in
      try client.entering(namespace).read("identity/entity/id/\(id)")
    }
    var subject: TemplateSubject?
    if let data = secret?.data {
      subject = TemplateSubject(
        entityID: id, entityName: data["name"]?.stringValue ?? "", metadata: Self.texts(data["metadata"]))
      for alias in data["aliases"]?.arrayValue ?? [] {
        subject?.aliases.append(
          TemplateSubject.Alias(
            mountAccessor: alias["mount_accessor"]?.stringValue ?? "", id: alias["id"]?.stringValue ?? "",
            name: alias["name"]?.stringValue ?? "", metadata: Self.texts(alias["metadata"]),
            customMetadata: Self.texts(alias["custom_metadata"])))
      }
    }
    if subjects.count >= Self.maxCached { subjects = [:] }
    subjects[id] = .some(subject)
    return subject
  }

  private static func texts(_ value: JSONValue?) -> StringMap<String> {
    var out: StringMap<String> = [:]
    for member in value?.objectValue?.members ?? [] { out[member.name] = member.value.stringValue }
    return out
  }
}
