internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import ServerProblems

private enum Fields {
  static let standbyOK = Field.string("standbyok", "Return the status of an active node for a standby.")
  static let perfStandbyOK = Field.string(
    "perfstandbyok", "Return the status of an active node for a performance standby.")
  static let codes = [
    ("activecode", 200), ("standbycode", 429), ("drsecondarycode", 472), ("performancestandbycode", 473),
    ("haunhealthycode", 474), ("removedcode", 530), ("sealedcode", 503), ("uninitcode", 501),
    ("stoppedcode", 500),
  ]
}

extension SystemEngine {
  static let healthRoutes: [Route<SystemEngine>] = [
    Route(
      "health",
      traits: [.probe, .unauthenticated, .beforeUnseal, .aboutNode, .unaudited, .errorsWithoutMessage, .nonBlocking],
      fields: [Fields.standbyOK.description, Fields.perfStandbyOK.description]
        + Fields.codes.map { Field.int($0.0, "The HTTP status to return for this state.").description },
      summary: "Whether the node is initialized, unsealed and active",
      help: """
        A leader hands over if it has one of these problems. Each has this status:

        - `stopped`: 500 (`stoppedcode`); 503 on a full or read-only volume.
        - `damaged`, `stalled`, `audit_blocked`, `certificate_expired`: 503 (`sealedcode`).
        - `volume_full`, `volume_read_only`, `clock`, `behind`: unchanged, so reads and deletions still arrive.

        A node is `stalled` while its oldest commit has waited for ten seconds. If neither its volume nor a \
        missing quorum explains that for another twenty seconds, it is also `stopped`.

        After five seconds without a leader, a node returns 474 (`haunhealthycode`). With `standbyok`, it also does \
        from its start until a leader has reached it at its `cluster_addr`. A liveness probe with \
        `standbyok=true&sealedcode=204` passes even without a leader, so it restarts a node only when that can \
        help. The chart uses this probe.
        """,
      [.read: { try health($1) }, .header: { try health($1) }]),
    Route(
      "leader",
      traits: [.probe, .unauthenticated, .beforeUnseal, .aboutNode, .unaudited, .errorsWithoutMessage, .nonBlocking],
      summary: "The leader of the cluster",
      [.read: { try leader($1) }]),
    Route(
      "seal-backend-status", traits: [.unauthenticated, .beforeUnseal, .aboutNode, .unaudited, .errorsWithoutMessage],
      summary: "The status of the seals", [.read: { try sealBackendStatus($1) }]),
  ]

  private static func health(_ call: Call) throws -> Reply {
    let session = try call.session
    let problems = session.node.problems
    let failure = Self.state(of: problems)
    let status: (isInitialized: Bool, isSealed: Bool, cluster: ClusterIdentity?)
    do { status = try session.node.healthState() } catch  where failure != nil {
      status = (true, session.node.isSealed, nil)
    }
    let cluster = session.node.standby == nil ? nil : session.node.composition.cluster?.status
    let isRemoved = session.node.composition.cluster?.isRemoved ?? false
    let isStandby = cluster != nil
    let countsAsActive = try !isStandby || flag("standbyok", call)
    // The problem has a grace period, which bridges an election. A node that has just started gets none where standbys
    // count as ready, because a rollout stops the next pod as soon as this one is ready.
    let hasNoLeader =
      try cluster?.awaitsFirstLeader == true && (countsAsActive || (200..<400).contains(code("standbycode", call) ?? 0))
      || isStandby && cluster?.leader?.isHealthy != true && problems.contains { $0.kind == .noLeader }
    // Clients would find neither their auth methods nor their mounts yet.
    let isUnfinished =
      session.node.settings.initializesItself && !status.isSealed
      && (try? session.node.initializer.awaitsFirstConfiguration) == true
    let state =
      if isRemoved { "removedcode" } else if let failure { failure } else if !status.isInitialized || isUnfinished {
        "uninitcode"
      } else if status.isSealed { "sealedcode" } else if hasNoLeader {
        try stateWithoutLeader(call)
      } else if countsAsActive {
        "activecode"
      } else if cluster?.leader?.isHealthy == false { "haunhealthycode" } else { "standbycode" }
    let isSealed = status.isSealed
    let replication: StaticString = isSealed ? "unknown" : "disabled"
    // Write the JSON directly, because health checks are more frequent than all other requests together.
    var body = JSONWriter(reserving: 512)
    body.beginObject()
    body.name("initialized")
    body.bool(status.isInitialized)
    body.name("sealed")
    body.bool(isSealed)
    body.name("standby")
    body.bool(isSealed || isStandby)
    body.name("performance_standby")
    body.bool(false)
    body.name("replication_performance_mode")
    body.text(replication)
    body.name("replication_dr_mode")
    body.text(replication)
    body.name("server_time_utc")
    body.int(call.now.seconds)
    body.name("version")
    body.string(session.node.settings.version)
    body.name("enterprise")
    body.bool(false)
    if let cluster = status.cluster {
      body.name("cluster_name")
      body.string(cluster.name)
      body.name("cluster_id")
      body.string(cluster.id)
    }
    let leader = cluster?.leader
    body.name("echo_duration_ms")
    body.int(leader?.duration.wholeMilliseconds ?? 0)
    body.name("clock_skew_ms")
    body.int(leader?.clockSkew.wholeMilliseconds ?? 0)
    body.name("replication_primary_canary_age_ms")
    body.int(Int64(0))
    body.name("removed_from_cluster")
    body.bool(isRemoved)
    if isStandby {
      body.name("ha_connection_healthy")
      body.bool(leader?.isHealthy ?? false)
      body.name("last_request_forwarding_heartbeat_ms")
      body.int(leader?.age.wholeMilliseconds ?? 0)
    }
    let kinds = session.node.problemKinds(own: problems, leader: leader)
    if !kinds.isEmpty {
      // Anybody can ask, so the causes are left out.
      body.name("problems")
      body.value(.strings(kinds.map(\.rawValue)))
    }
    body.endObject()
    return Reply(.plain(JSONText(trusted: body.bytes)), status: try httpStatus(of: state, call))
  }

  /// - Throws: for any invalid code in the request, also for that of another state.
  private static func httpStatus(of state: String, _ call: Call) throws(EngineError) -> Int {
    if !call.fields.isEmpty { for (name, _) in Fields.codes { _ = try code(name, call) } }
    return try code(state, call) ?? Fields.codes.first { $0.0 == state }?.1 ?? 0
  }

  /// Nil if the node can serve in spite of its problems.
  ///
  /// Liveness probes accept the status of a sealed node, so a node that a restart would not help gets that one. A node
  /// with a full volume must stay reachable, because only deletions make room.
  private static func state(of problems: [ServerProblem]) -> String? {
    func has(_ kind: ProblemKind) -> Bool { problems.contains { $0.kind == kind } }
    if has(.damaged) { return "sealedcode" }
    if has(.stopped) { return has(.volumeFull) || has(.volumeReadOnly) ? "sealedcode" : "stoppedcode" }
    if has(.auditBlocked) || has(.certificateExpired) { return "sealedcode" }
    return has(.stalled) && !has(.volumeFull) ? "sealedcode" : nil
  }

  /// A restart brings no leader, so a liveness probe that accepts standbys and sealed nodes accepts this one, too.
  private static func stateWithoutLeader(_ call: Call) throws -> String {
    let isLiveness = try flag("standbyok", call) && (200..<300).contains(code("sealedcode", call) ?? 0)
    return isLiveness && call.fields["haunhealthycode"] == nil ? "sealedcode" : "haunhealthycode"
  }

  private static func flag(_ name: String, _ call: Call) throws(EngineError) -> Bool {
    guard let text = call.fields[name]?.stringValue, !text.isEmpty else { return false }
    guard let value = Coercion.parseBool(text) else { throw EngineError(status: 400, messages: []) }
    return value
  }

  /// The HTTP status that the request sets for a state, or nil if it sets none.
  private static func code(_ name: String, _ call: Call) throws(EngineError) -> Int? {
    guard let raw = call.fields[name] else { return nil }
    guard let code = raw.stringValue.flatMap({ Int($0) }), (100...999).contains(code) else {
      throw EngineError(status: 400, messages: [])
    }
    return code
  }

  private static func leader(_ call: Call) throws -> Reply {
    let session = try call.session
    guard !session.node.isSealed else { throw EngineError.sealed }
    let settings = session.node.settings
    let storage = session.node.composition.storageStatus?()
    let activeSince = storage == nil ? nil : session.state?.since
    let leader = session.node.composition.cluster?.status.leader
    var body: JSONObject = [
      "ha_enabled": .bool(storage != nil), "is_self": .bool(activeSince != nil),
      "active_time": .string(activeSince?.rfc3339 ?? "0001-01-01T00:00:00Z"),
      "leader_address": .string(activeSince == nil ? leader?.apiAddress ?? "" : settings.apiAddress),
      "leader_cluster_address": .string(activeSince == nil ? leader?.clusterAddress ?? "" : settings.clusterAddress),
      "performance_standby": false, "performance_standby_last_remote_wal": 0,
    ]
    if let storage {
      body["raft_committed_index"] = .int(storage.committedIndex)
      body["raft_applied_index"] = .int(storage.appliedIndex)
    }
    return Reply(.plain(JSONText(body)))
  }

  private static func sealBackendStatus(_ call: Call) throws -> Reply {
    let node = try call.session.node
    let seals = node.sealStore.health
    func describe(_ since: Timestamp?, _ members: JSONObject) -> JSONObject {
      var body = members
      body["healthy"] = .bool(since == nil)
      if let since { body["unhealthy_since"] = .string(since.rfc3339) }
      return body
    }
    var body = describe(seals.compactMap(\.failingSince).min(), [:])
    body["backends"] = .array(
      seals.map { seal in
        .object(
          describe(
            seal.failingSince, ["name": .string(seal.name), "configured": true, "disabled": .bool(seal.isDisabled)]))
      })
    body["fully_wrapped"] = .bool(try node.sealStore.isWrappedByAllSeals)
    return Reply(.plain(JSONText(body)))
  }
}
