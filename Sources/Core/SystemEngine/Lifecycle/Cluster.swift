internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

extension SystemEngine {
  static let clusterRoutes: [Route<SystemEngine>] = [
    Route(
      "step-down", traits: [.sudo, .alwaysAdmitted, .errorsWithoutMessage], summary: "Let another node lead",
      help: "The leader first lets the running calls of plugins finish.", [.update: { try stepDown($1) }]),
    Route(
      "replication/status", traits: [.unauthenticated, .unaudited], summary: "The replication status. Always disabled",
      [.read: { _, _ in .data(["mode": "disabled"]) }]),
    Route("ha-status", traits: [.dataAtTop], summary: "The nodes of the cluster", [.read: { try members($1) }]),
    Route(
      "version-history/", summary: "The Coffer versions that have used this storage",
      [.list: { try versionHistory($1) }]),
  ]

  private static func stepDown(_ call: Call) throws -> Reply {
    try call.session.node.composition.cluster?.stepDown()
    return .none
  }

  private static func members(_ call: Call) throws -> Reply {
    let node = try call.session.node
    var members = node.composition.cluster?.status.members.filter { $0.report?.isSealed == false } ?? []
    if members.isEmpty {
      var own = ClusterView.Member(name: "", address: "")
      own.isLeader = true
      own.report = ClusterView.Report()
      own.report?.hostname = node.settings.hostname
      own.report?.apiAddress = node.settings.apiAddress
      own.report?.clusterAddress = node.settings.clusterAddress
      own.report?.version = node.settings.version
      members = [own]
    }
    return .data(["nodes": .array(members.map(member))])
  }

  private static func member(_ member: ClusterView.Member) -> JSONValue {
    let report = member.report ?? ClusterView.Report()
    return [
      "hostname": .string(report.hostname), "api_address": .string(report.apiAddress),
      "cluster_address": .string(report.clusterAddress), "active_node": .bool(member.isLeader),
      "last_echo": report.received.map { .string($0.rfc3339) } ?? .null, "version": .string(report.version),
      "upgrade_version": .string(report.version), "echo_duration_ms": .int(report.duration.wholeMilliseconds),
      "clock_skew_ms": .int(report.clockSkew.wholeMilliseconds), "replication_primary_canary_age_ms": 0,
    ]
  }

  private static func versionHistory(_ call: Call) throws -> Reply {
    let history = try call.active.state.versionHistory()
    return .keys(history.map(\.name), info: JSONObject(members: history))
  }
}

extension TimeSpan {
  var wholeMilliseconds: Int64 { nanoseconds / 1_000_000 }
}
