internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// The problems that nodes report about themselves.
enum NodeProblems {
  /// Those of the node that `client` reaches, without their causes. This works without a token and without a leader.
  static func ofServer(_ client: APIClient) -> [DoctorFinding] {
    let query = ["standbycode", "haunhealthycode", "sealedcode", "uninitcode", "removedcode", "stoppedcode"]
      .map { (name: $0, value: "200") }
    let health = try? client.object(APIRequest("GET", "sys/health", query: query))
    return (health?["problems"]?.arrayValue ?? []).map { finding(kind: $0.cell, node: "this node", cause: nil) }
  }

  /// Those of a member in autopilot's state.
  static func of(_ server: JSONObject.Member) -> [DoctorFinding] {
    (server.value["problems"]?.arrayValue ?? []).map {
      finding(kind: $0["kind"].cell, node: server.name, cause: $0["cause"]?.stringValue)
    }
  }

  private static func finding(kind: String, node: String, cause: String?) -> DoctorFinding {
    let (severity, text, runbook): (DoctorFinding.Severity, String, String) =
      switch kind {
      case "stopped": (.outage, "has stopped its work until it is restarted", "a-failing-node")
      case "damaged": (.outage, "has damaged data", "a-failing-node")
      case "stalled": (.outage, "cannot store or commit changes", "a-failing-node")
      case "behind": (.warning, "has lost changes, and fetches them again", "a-failing-node")
      case "volume_full": (.failure, "has a full data volume", "a-full-data-volume")
      case "volume_low": (.warning, "has little free space on its data volume", "a-full-data-volume")
      case "clock": (.failure, "has a wrong clock", "a-wrong-clock")
      case "peer_unreachable": (.warning, "cannot reach another node", "lost-quorum")
      default: (.warning, "has a problem that this version does not know", "a-failing-node")
      }
    return DoctorFinding(
      severity, PlainText.oneLine(kind), PlainText.oneLine("\(node) \(text)" + (cause.map { ": " + $0 } ?? "")),
      advice: (cause == nil ? "its log has the cause; " : "") + "see docs/operate/runbooks.md#" + runbook)
  }
}
