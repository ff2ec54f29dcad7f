internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import ServerProblems

private enum Fields {
  static let id: Field<String> = .string(
    "id",
    "The ID of a `connection_failed`, `probe_failed`, `credential_refused`, `credential_outdated`, "
      + "`check_inconclusive` or `request_interrupted`.")
  static let name: Field<String> = .string("name", "The name of the watch.")
  static let interval: Field<TimeSpan> = .duration("interval", "How often the watch reports: from 1s to 24h.")
  static let error: Field<String> = .string("error", "Why its files are not applied. Empty if they are.")
  static let since: Field<String> = .string("since", "The last revision that the files have agreed with.")
}

extension SystemEngine {
  static let problemRoutes: [Route<SystemEngine>] = [
    Route(
      "problems", traits: .aboutNode, summary: "The problems of the cluster and of all its nodes",
      [.read: { try problems($1) }]),
    Route(
      "problems/mounts", traits: .everyNamespace,
      summary: "The problems of the mounts in this namespace, such as failed rotations",
      [.read: { try mountProblems($1) }]),
    Route(
      "problems/check", traits: [.keepsConfiguration, .everyNamespace], outbound: [.update],
      fields: [Fields.id.description],
      summary: "Repeat the check of one problem, or try the seals and the snapshot folders",
      help: """
        The list of problems then has the result. With an `id`, it sends a refused password once more, and the response \
        has a warning if the problem lasts. With that of a `request_interrupted`, it clears the warning. Namespaces below \
        the root need an `id`.
        """, [.update: { try check($1) }]),
    Route(
      "problems/test", traits: .keepsConfiguration, outbound: [.update],
      summary: "Send a test notification and a heartbeat",
      help: "It fails unless their receivers accept both.", [.update: { try notify($1) }]),
    Route(
      "config/watchers/", summary: "The names of the watches of `config apply`",
      [.list: { .keys(try $1.active.state.watchers.names()) }]),
    Route(
      "config/watchers/{name}", traits: .keepsConfiguration,
      fields: [
        Fields.name.description, Fields.interval.description, Fields.error.description, Fields.since.description,
      ],
      summary: "Report the state of a watch, or forget the watch",
      help: """
        The response has a `revision`, which changes with each write that files could disagree with. If only KV \
        secrets were written after `since`, `secret_buckets` has a number for each: the CRC-32C of its path in the \
        mount without slashes, modulo 4096.
        """,
      [.update: { try report($1) }, .delete: { try forget($1) }]),
  ]

  private static func problems(_ call: Call) throws -> Reply {
    let node = try call.session.node
    node.reviewProblems()
    node.examineCluster()
    // This node responds, but its list learns of an unsealing only within a second.
    let all = node.problemList.problems().filter { $0.kind != .sealed || !$0.node.isEmpty }
    let sorted =
      all.filter { $0.kind.severity == .failure } + all.filter { $0.kind.severity != .failure }
    let accepted = try call.active.state.acceptedWarnings.get() ?? AcceptedWarnings()
    let problems: [JSONValue] = sorted.map { problem in
      let fields: [(name: String, value: String)] =
        problem.descriptionWithoutCause(node: node.problemList.name(of: problem)) + [("cause", problem.cause)]
      var row = JSONObject(fields.map { ($0.name, .string($0.value)) })
      row["accepted"] = accepted.acceptance(of: problem, at: call.now)?.json
      return .object(row)
    }
    let advice: [JSONValue] = try node.advice().map {
      ["text": .string($0.text), "severity": $0.isWarning ? "warning" : "info"]
    }
    return .data([
      "problems": .array(problems), "advice": .array(advice),
      "accepted": .array(accepted.current(at: call.now).map(\.json)),
    ])
  }

  private static func mountProblems(_ call: Call) throws -> Reply {
    let node = try call.session.node
    let rows: [JSONValue] = try call.namespace.mountProblems().map { problem in
      let fields =
        problem.descriptionWithoutCause(node: node.problemList.name(of: problem)) + [("cause", problem.cause)]
      return .object(JSONObject(fields.map { ($0.name, .string($0.value)) }))
    }
    return .data(["problems": .array(rows)])
  }

  private static func check(_ call: Call) throws -> Reply {
    let (session, state) = try call.active
    var namespace = try call.namespace
    guard let id = try call[Fields.id] else {
      guard namespace.id.isRoot else { throw EngineError.invalid("missing id").concerning("id") }
      session.node.examineOtherSystems(state)
      return .none
    }
    // The root's list has the problems of all namespaces.
    if namespace.id.isRoot, let listed = session.node.problemList.problems().first(where: { $0.id == id }) {
      namespace = try state.namespaces.resolve(listed.subject, below: namespace).namespace
    }
    return try namespace.checkAgain(id).map { .warning("The problem lasts: " + $0.cause) } ?? .none
  }

  private static func notify(_ call: Call) throws -> Reply {
    try diagnostics(call).sendTestNotification(from: try call.session.node)
    return .none
  }

  private static func report(_ call: Call) throws -> Reply {
    guard let interval = try call[Fields.interval], (.seconds(1) ... .hours(24)).contains(interval) else {
      throw EngineError.invalid("interval must be from 1s to 24h")
    }
    let error = String(decoding: (try call[Fields.error] ?? "").utf8.prefix(1000), as: UTF8.self)
    let watchers = try call.active.state.watchers
    try watchers.report(call.capture("name"), interval: interval, error: error, now: call.now)
    let (revision, buckets) = watchers.revision.current(since: try call[Fields.since] ?? "")
    var data: JSONObject = ["revision": .string(revision)]
    if let buckets { data["secret_buckets"] = .array(buckets.map { .int($0) }) }
    return .data(data)
  }

  private static func forget(_ call: Call) throws -> Reply {
    try call.active.state.watchers.remove(call.capture("name"))
    try call.namespace.configurationOwners[call.capture("name")].delete()
    return .none
  }
}
