internal import Backups
internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import SecretMemory

private enum Fields {
  static let serverID = Field.string("server_id", "The ID of the node.")
  static let leader = Field.string("leader_api_addr", "The address of a node of the cluster.")
  static let automatic = Field.string("auto_join", "Not supported: give the address of a node.")
  static let serverName = Field.string("leader_tls_servername", "The name in that node's certificate.")
  static let authority = Field.string("leader_ca_cert", "The CA certificates for that node, in PEM.")
  static let certificate = Field.string("leader_client_cert", "The client certificate for that node, in PEM.")
  static let key = Field.string("leader_client_key", "The key of the client certificate, in PEM.", secret: true)
  static let retry = Field.bool("retry", "Keep trying until that node answers.")
  static let nonVoter = Field.bool("non_voter", "Not supported: all nodes vote.")
  static let schedule: Field<String> = .string("schedule", "For a read: the schedule that has stored `file`.")
  static let file: Field<String> = .string("file", "For a read: the name of a stored snapshot.")
}

extension SystemEngine {
  static let raftRoutes: [Route<SystemEngine>] = [
    Route(
      "storage/raft/configuration", summary: "The voters of the Raft cluster", [.read: { try raftConfiguration($1) }]),
    Route(
      "storage/raft/autopilot/state", summary: "The health of the nodes of the Raft cluster",
      help: """
        An unhealthy node has its `api_address` and its condition (sealed, unreachable, failing or behind), with \
        `condition_since` if this leader saw it begin.
        """,
      [.read: { try autopilotState($1) }]),
    Route(
      "storage/raft/autopilot/configuration", fields: AutopilotSettings.fields,
      summary: "The settings for unhealthy and dead nodes",
      [.read: { try autopilot($1) }, .update: { try setAutopilot($1) }]),
    Route(
      "storage/raft/remove-peer", fields: [Fields.serverID.description], summary: "Remove a node from the cluster",
      [.update: { try removePeer($1) }]),
    Route(
      "storage/raft/bootstrap", summary: "Start a cluster with this node", [.update: { try bootstrap($1) }]),
    Route(
      "storage/raft/join",
      traits: [.unauthenticated, .beforeUnseal, .aboutNode, .unaudited, .returnsNodeState, .errorsWithoutMessage],
      fields: [
        Fields.leader.description, Fields.automatic.description, Fields.serverName.description,
        Fields.authority.description,
        Fields.certificate.description, Fields.key.description, Fields.retry.description, Fields.nonVoter.description,
      ], summary: "Join a cluster", [.update: { try join($1) }]),
    Route(
      "storage/raft/bootstrap/challenge", traits: [.unauthenticated, .unaudited],
      summary: "Answer a node that wants to join",
      [.update: { .data(try $1.session.node.clusterRole.challenge($1.fields)) }]),
    Route(
      "storage/raft/bootstrap/answer", traits: [.unauthenticated],
      summary: "Admit a node that knows the root key",
      [.update: { .data(try $1.session.node.clusterRole.admit($1.fields)) }]),
    Route(
      "storage/raft/snapshot", traits: [.rawBody, .auditedInClear],
      fields: [Fields.schedule.description, Fields.file.description],
      summary: "Take or restore a snapshot of the storage",
      help: """
        A read with the query `schedule=NAME&file=FILE` sends a stored snapshot instead of a new one. FILE must be \
        a `name` that `snapshot-auto/files/NAME` lists, and the caller must be allowed to read that list, too. \
        The audit log contains both names in plain text.

        A new snapshot has the header `X-Coffer-No-Key` if every seal has failed its last test and there are no \
        unseal keys, so that nothing can open it at present.

        While a snapshot is downloaded, the database cannot reuse the space of changed and deleted values, so \
        every write grows `state/data.mdb`. Save the snapshot on the server's machine or over a fast connection, \
        and copy it afterwards.

        A restore checks the checksums, and the order and number of the storage keys, as `inspect` does. If the \
        server has or can unwrap the snapshot's root key, it also authenticates the file and decrypts every value, \
        even with `-force`. Otherwise, it logs that it had to skip this check. A failed check changes nothing.

        Each snapshot schedule first saves the present data, for 30 seconds at most. The response names each of \
        those files, and each failure, in a header `X-Coffer-Warning`.

        Each node needs at most 30 MB of extra memory, whatever the snapshot's size. A 1 GB snapshot needs 3 GB of \
        free space, or 5 GB on each node of a cluster, which only the leader checks. Requests wait while nodes \
        write the new state.

        If the token may restore, `max_request_size` does not apply, and the upload may take any time, provided that \
        each 64 KiB arrive within `http_read_timeout`. After the upload, the restore has `max_request_duration`, a \
        minute, and four seconds for each MiB.
        """,
      [.read: { try snapshot($1) }, .update: { try restore($1, force: false) }]),
    Route(
      "storage/raft/snapshot-force", traits: [.rawBody],
      summary: "Restore a snapshot even if it has other keys", [.update: { try restore($1, force: true) }]),
  ]

  private static func raftConfiguration(_ call: Call) throws -> Reply {
    let cluster = try cluster(call)
    let servers = cluster.status.members.map { member in
      [
        "node_id": .string(member.name), "address": .string(member.address), "leader": .bool(member.isLeader),
        "protocol_version": "3", "voter": .bool(member.isVoter),
      ] as JSONValue
    }
    return .data(["config": ["servers": .array(servers), "index": 0]])
  }

  private static func cluster(_ call: Call) throws -> any ClusterControl {
    guard let cluster = try call.session.node.composition.cluster else { throw EngineError.unsupportedPath }
    return cluster
  }

  // MARK: Autopilot

  private static func autopilotState(_ call: Call) throws -> Reply {
    let cluster = try cluster(call)
    let active = try call.active.state
    let state = AutopilotState(
      cluster.status, AutopilotSettings(active.autopilot.value), leaderSince: active.since, now: call.now)
    return .data(state.json)
  }

  private static func autopilot(_ call: Call) throws -> Reply {
    _ = try cluster(call)
    return .data(AutopilotSettings(try call.active.state.autopilot.value).responseFields)
  }

  private static func setAutopilot(_ call: Call) throws -> Reply {
    _ = try cluster(call)
    try call.active.state.autopilot.change { stored in
      var settings = AutopilotSettings(stored)
      try settings.update(from: call)
      stored = settings.storedFields
    }
    return .none
  }

  // MARK: Members

  private static func removePeer(_ call: Call) throws -> Reply {
    let cluster = try cluster(call)
    guard let id = try call[Fields.serverID], !id.isEmpty else { throw EngineError.invalid("no server id provided") }
    try cluster.remove(id)
    return .none
  }

  private static func bootstrap(_ call: Call) throws -> Reply {
    _ = try cluster(call)
    return Reply(.raw(contentType: "application/json", []), status: 200)
  }

  private static func join(_ call: Call) throws -> Reply {
    let node = try call.session.node
    guard let cluster = node.composition.cluster else {
      throw EngineError(status: 500, messages: ["raft backend not in use"])
    }
    if try call[Fields.nonVoter] == true { throw EngineError.invalid("non-voting nodes not allowed") }
    func joined(_ isJoined: Bool) -> Reply { Reply(.plain(JSONText(["joined": .bool(isJoined)] as JSONObject))) }
    // A node with data stays where it is.
    if try !cluster.isRemoved && node.isInitialized { return joined(true) }
    let address = try call[Fields.leader] ?? ""
    guard !address.isEmpty, try call[Fields.automatic] ?? "" == "" else {
      throw EngineError.challengeFailed
    }
    var target = JoinTarget(address: address)
    target.serverName = try call[Fields.serverName] ?? ""
    target.authorities = try call[Fields.authority] ?? ""
    target.certificate = try call[Fields.certificate] ?? ""
    target.key = try call[Fields.key].flatMap { $0.isEmpty ? nil : SecretBytes(copying: $0.utf8) }
    if try call[Fields.retry] == true {
      cluster.joinLater(target)
      return joined(false)
    }
    try cluster.join(target)
    return joined(true)
  }

  // MARK: Snapshots

  private static func snapshot(_ call: Call) throws -> Reply {
    let (session, state) = try call.active
    let query = session.inbound.query
    if query["schedule"] == nil, query["file"] == nil {
      let hasNoKey = session.node.hasNoWorkingKey(state)
      var reply = Reply(.stream(contentType: "application/gzip", try state.takeSnapshot()))
      if hasNoKey { reply.headers.append(("X-Coffer-No-Key", "true")) }
      return reply
    }
    guard let schedule = query["schedule"]?.stringValue, let file = query["file"]?.stringValue else {
      throw EngineError.invalid("a stored snapshot needs one schedule and one file")
    }
    guard try session.wouldAllow(.read, path: "sys/storage/raft/snapshot-auto/files/" + schedule) else {
      throw EngineError.denied
    }
    guard let send = try state.snapshotScheduler.download(file, of: schedule) else {
      throw EngineError.notFound("the schedule lists no snapshot of this name")
    }
    return Reply(.stream(contentType: "application/gzip", send))
  }

  private static func restore(_ call: Call, force: Bool) throws -> Reply {
    let session = try call.session
    let file = session.inbound.spooledBody ?? ByteSource(call.rawBody)
    let replaced = try session.node.restorer.restore(file, force: force, leaving: 1)
    let sealed = replaced.isSealed ? ["the server is sealed now, because its seal cannot open the restored data"] : []
    let saved = replaced.urls.map { "The data from before the restore is in \($0)" }
    // Scripts expect status 204, which has no body.
    return Reply.none.warningInHeaders(saved + replaced.warnings + sealed)
  }
}
