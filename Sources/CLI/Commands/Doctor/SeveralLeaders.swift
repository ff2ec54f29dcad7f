internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// Finds separate clusters behind one address, such as pods of one Service that were each restored on their own.
enum SeveralLeaders {
  /// A balancer that picks one of three nodes at random then hides them less than once in a thousand runs.
  private static let questions = 12

  static func findings(_ client: APIClient) -> [DoctorFinding] {
    var client = client
    // A balancer chooses a node for each connection.
    client.configuration.closesConnections = true
    var leaders: [String] = []
    for _ in 0..<questions {
      guard let response = try? client.object(APIRequest("GET", "sys/leader")) else { break }
      guard let leader = response["leader_cluster_address"]?.stringValue, !leader.isEmpty else { continue }
      if leaders.last != leader { leaders.append(leader) }
    }
    // After an election, the reported leader changes once, and does not change back.
    let names = StringSet(leaders).sorted()
    guard leaders.count > names.count else { return [] }
    return [
      DoctorFinding(
        .outage, "cluster",
        PlainText.oneLine("this address leads to several leaders with separate data: " + names.joined(separator: ", ")),
        advice: "keep the node with the right data; start the others with empty volumes, so that they join it")
    ]
  }
}
