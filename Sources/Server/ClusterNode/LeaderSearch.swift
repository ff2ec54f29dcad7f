internal import ClusterTransport
internal import Consensus
internal import HTTPClientAPI
internal import HTTPServer
internal import Primitives
internal import RaftStore

/// A node that was away, or comes from an old copy of its volume, may not know the leader or its address. It would
/// refuse the very messages that tell it. So it asks the members that it does know.
extension ClusterNode {
  private static let searchInterval: UInt64 = 2_000_000_000

  /// The nodes whose requests this one accepts.
  var peers: [Consensus.Member] { members + (store.namedLeader.map { [$0] } ?? []) }

  func searchLeader(_ known: ClusterStatus, _ links: Links) {
    let now = WallClock.monotonicNanoseconds()
    if known.leader == known.id || status.leader?.isHealthy == true {
      leaderSearch.withLock { $0 = nil }
      return store.setNamedLeader(nil)
    }
    let isDue = leaderSearch.withLock { next -> Bool in
      let isDue = now >= next ?? .max
      if isDue || next == nil { next = now + Self.searchInterval }
      return isDue
    }
    guard isDue else { return }
    for member in known.configuration.members where member.id != known.id {
      var request = PeerNetwork.request("GET", "/leader", to: member, links.identity)
      request.limits.connect = .milliseconds(500)
      request.limits.total = .seconds(1)
      request.limits.responseBytes = 64 << 10
      guard let response = try? http.send(request), response.status == 200,
        let leader = ClusterConfiguration(encoded: response.body)?.members.first, leader.id != known.id
      else { continue }
      return store.setNamedLeader(leader)
    }
  }

  func describeLeader() -> HTTPResponse {
    guard let status = store.clusterStatus, let leader = status.configuration[status.leader ?? 0] else {
      return HTTPResponse(status: 404)
    }
    return HTTPResponse(status: 200, body: .bytes(ClusterConfiguration([leader]).encoded))
  }
}
