internal import Consensus
internal import Kernel
package import Primitives
internal import RaftStore
internal import ServerLogging
internal import ServerProblems

extension ClusterNode {
  private var otherMembers: [Consensus.Member] {
    store.clusterStatus.map { status in status.configuration.members.filter { $0.id != status.id } } ?? []
  }

  /// What the contact to the other members shows about this node.
  var peerProblems: [ServerProblem] {
    let members = otherMembers
    if members.isEmpty { return [] }
    let contacts = heartbeats.peers.withLock { $0 }
    let now = WallClock.monotonicNanoseconds()
    return members.compactMap { member in
      guard let failure = contacts.failure(of: member.id, uptime: now) else { return nil }
      var problem = ServerProblem(.peerUnreachable, "cannot reach \(member.name): \(failure)", of: member.name)
      // `nodeUnhealthy` or `noLeader` tells the owner, and lasts over a change of the leader.
      problem.isConsequence = true
      return problem
    }
  }

  package var peerClocks: [Timestamp]? {
    let voters = otherMembers.filter { $0.role == .voter }
    if voters.isEmpty { return nil }
    let contacts = heartbeats.peers.withLock { $0 }
    let now = WallClock.monotonicNanoseconds()
    return voters.compactMap { contacts.clock(of: $0.id, uptime: now) }
  }

  /// Logs why a member cannot be reached, once for each change of the cause.
  func reached(_ member: Consensus.Member, failure: String?) {
    let now = WallClock.monotonicNanoseconds()
    guard heartbeats.peers.withLock({ $0.note(failure: failure, of: member.id, uptime: now) }) else { return }
    if let failure {
      log.warn("cannot reach a node", [("node", member.name), ("address", member.address), ("cause", failure)])
    } else {
      log.info("reached a node again", [("node", member.name)])
    }
  }
}
