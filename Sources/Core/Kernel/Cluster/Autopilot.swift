package import JSONText
package import Primitives
internal import ServerProblems

/// The health of the cluster, judged by the reports that its nodes send to the leader.
package struct AutopilotState: Sendable {
  private struct Server {
    let member: ClusterView.Member
    /// Since the last report, or since the start of the term as leader.
    let silence: TimeSpan
    let isHealthy: Bool
  }

  private enum Condition: String {
    case unreachable, sealed, failing, behind
  }

  /// All nodes that run report to a new leader within this time.
  private static let firstReports: TimeSpan = .seconds(1)

  private let settings: AutopilotSettings
  private let servers: [Server]
  private let leaderSince: Timestamp

  package init(_ view: ClusterView, _ settings: AutopilotSettings, leaderSince: Timestamp, now: Timestamp) {
    self.settings = settings
    self.leaderSince = leaderSince
    let last = view.members.first(where: \.isLeader)?.report?.lastIndex ?? 0
    servers = view.members.map { member in
      let silence = member.isLeader ? .zero : now - (member.report?.received ?? leaderSince)
      let known = member.report?.lastIndex ?? 0
      let isBehind = last > known && last - known > UInt64(clamping: settings.trailingLogs)
      // A sealed node may vote, but cannot take over.
      let isUnsealed = member.report?.isSealed == false
      let hasFailure = member.report?.hasFailure == true
      return Server(
        member: member, silence: silence,
        isHealthy: isUnsealed && silence <= settings.lastContact && !isBehind && !hasFailure)
    }
  }

  private var voters: [String] { servers.filter(\.member.isVoter).map(\.member.name) }

  /// How many more voters can fail before the cluster stops.
  private var failureTolerance: Int {
    let healthy = servers.filter { $0.member.isVoter && $0.isHealthy }.count
    return max(0, healthy - (voters.count / 2 + 1))
  }

  /// The node that has been silent for longest, if the settings say that it should be removed. The cluster keeps a
  /// healthy majority and the minimum number of voters.
  var deadNode: String? {
    guard settings.removesDeadNodes, failureTolerance > 0 || voters.count > 3 else { return nil }
    let dead = servers.filter { $0.silence > settings.deadAfter }.max { $0.silence < $1.silence }
    guard let dead, !dead.member.isVoter || voters.count > settings.minQuorum else { return nil }
    return dead.member.name
  }

  /// What the other nodes have reported, or else why they are not healthy.
  var problemsOfStandbys: [ServerProblem] {
    servers.filter { !$0.member.isLeader }.flatMap { server -> [ServerProblem] in
      let name = server.member.name
      var problems = server.member.report?.problems ?? []
      let condition = server.isHealthy ? nil : condition(ofUnhealthy: server).name
      if condition == .unreachable || condition == .behind {
        let cause = "the node \(name) is \(condition == .behind ? "behind the leader" : "silent")"
        return [ServerProblem(.nodeUnhealthy, cause, of: name)]
      }
      if let refusal = server.member.report?.refusal {
        return [ServerProblem(.nodeUnhealthy, "the node \(name) is refused, because \(refusal)", of: name)]
      }
      if condition == .sealed { problems.append(ServerProblem(.sealed, "the node is sealed")) }
      for index in problems.indices { problems[index].node = name }
      return problems
    }
  }

  package var json: JSONObject {
    [
      "healthy": .bool(servers.allSatisfy(\.isHealthy)), "failure_tolerance": .int(failureTolerance),
      "leader": .string(servers.first(where: \.member.isLeader)?.member.name ?? ""), "voters": .strings(voters),
      "non_voters": servers.allSatisfy(\.member.isVoter)
        ? .null : .strings(servers.filter { !$0.member.isVoter }.map(\.member.name)),
      "servers": .object(JSONObject(servers.map { ($0.member.name, .object(json(of: $0))) })),
    ]
  }

  private func json(of server: Server) -> JSONObject {
    let member = server.member
    let report = server.member.report ?? ClusterView.Report()
    var json: JSONObject = [
      "id": .string(member.name), "name": .string(member.name), "address": .string(member.address),
      "node_status": "alive", "last_contact": .string(server.silence.goDescription), "last_term": .int(report.term),
      "last_index": .int(report.lastIndex), "healthy": .bool(server.isHealthy),
      "stable_since": .string((member.isLeader ? leaderSince : report.since).rfc3339),
      "status": .string(member.isLeader ? "leader" : member.isVoter ? "voter" : "non-voter"), "meta": .null,
      "node_type": .string(member.isVoter ? "voter" : "non-voter"), "version": .string(report.version),
    ]
    if !report.problems.isEmpty { json["problems"] = .array(report.problems.map(\.json)) }
    if !server.isHealthy {
      let (condition, since): (Condition, Timestamp?) = condition(ofUnhealthy: server)
      json["condition"] = .string(condition.rawValue)
      json["condition_since"] = since.map { .string($0.rfc3339) } ?? .null
      json["api_address"] = .string(report.apiAddress)
    }
    return json
  }

  /// - Returns: no time if the leader has not seen the condition begin.
  private func condition(ofUnhealthy server: Server) -> (name: Condition, since: Timestamp?) {
    guard let report = server.member.report else { return (.unreachable, nil) }
    if server.silence > settings.lastContact {
      return (.unreachable, report.received.flatMap { $0 >= leaderSince ? $0 : nil })
    }
    if report.isSealed { return (.sealed, report.since > leaderSince + Self.firstReports ? report.since : nil) }
    return (report.hasFailure ? .failing : .behind, nil)
  }
}
