internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import Primitives
internal import ServerProblems
internal import Tokens

private enum Fields {
  static let id: Field<String> = .string(
    "id",
    """
    The ID that `coffer doctor` shows for the warning. For secrets, issuers and resources, a kind without a name \
    covers those that are listed now. The ID of a warning about the setup, such as `warning:1f0c9a2b7d44`, changes \
    with its message. Its own findings about local files, Kubernetes objects or the inside of a namespace \
    cannot be accepted.
    """, required: true)
  static let ttl: Field<TimeSpan> = .duration("ttl", "For how long: at most 365 days.")
  static let reason: Field<String> = .string("reason", "Why. The audit log does not hash it.", required: true)
    .asFreeText
}

extension SystemEngine {
  static let acceptanceRoutes: [Route<SystemEngine>] = [
    Route(
      "problems/accept", traits: [.sudo, .keepsConfiguration, .auditedInClear], outbound: [.update],
      fields: [Fields.id.description, Fields.ttl.description, Fields.reason.description],
      summary: "Accept a warning for a time",
      help: """
        It stays in the list, marked, unless it is about a restore. The only failure that can be accepted is \
        `role_failing`. An acceptance covers only a problem that exists now: if that ends and begins again, \
        it counts again. An accepted problem that is not sent yet stays unsent. Metrics and events do not change, \
        so silence a Prometheus alert in Alertmanager.
        """,
      [.update: { try accept($1) }]),
    Route(
      "problems/reopen", traits: [.sudo, .keepsConfiguration, .auditedInClear], fields: [Fields.id.description],
      summary: "Withdraw the acceptance of a warning", [.update: { try reopen($1) }]),
  ]

  private static func accept(_ call: Call) throws -> Reply {
    var acceptance = AcceptedWarnings.Acceptance()
    acceptance.id = try call.required(Fields.id)
    acceptance.reason = try StatedReason.checked(call[Fields.reason] ?? "")
    if acceptance.reason.isEmpty { throw EngineError.invalid("missing reason").concerning("reason") }
    guard let ttl = try call[Fields.ttl], (.seconds(1) ... .hours(365 * 24)).contains(ttl) else {
      throw EngineError.invalid("ttl must be from 1s to 365 days").concerning("ttl")
    }
    try requireWarning(acceptance.id, call)
    let token = try call.session.token
    let person = try call.namespace.identity.personName(of: token?.entityID ?? "")
    acceptance.person = person.isEmpty ? token?.displayName ?? "" : person
    acceptance.time = call.now
    acceptance.until = call.now + ttl
    let (session, state) = try call.active
    try state.acceptedWarnings.change { warnings, _ in try warnings.add(acceptance) }
    try state.changeLastRestore { $0.accept(problem: acceptance.id) }
    session.node.problemList.noteAcceptance(of: acceptance.id)
    session.node.storeProblems()
    return .data(acceptance.json.objectValue ?? [:])
  }

  private static func reopen(_ call: Call) throws -> Reply {
    let id = try call.required(Fields.id)
    try call.active.state.acceptedWarnings.change { warnings, _ in try warnings.remove(id) }
    return .none
  }

  /// Throws unless a current warning has the given ID, so that nobody can silence a warning before it appears.
  private static func requireWarning(_ id: String, _ call: Call) throws {
    let failure: EngineError = .invalid("this is a failure, and only warnings can be accepted")
    if let problem = try call.session.node.problemList.problems().first(where: { $0.matches(id: id) }) {
      if !problem.kind.isAcceptable { throw failure }
      return
    }
    for isQuick in [true, false] {
      guard
        let finding = try doctor(call, isQuick: isQuick)["findings"]?.arrayValue?.first(where: {
          $0["id"] == .string(id)
        })
      else { continue }
      if finding["result"] == "failure" { throw failure }
      return
    }
    throw EngineError.invalid("no warning has this ID: coffer doctor lists them").concerning("id")
  }
}
