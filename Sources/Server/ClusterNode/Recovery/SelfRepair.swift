internal import ClusterTransport
internal import Consensus
internal import Files
internal import Glibc
package import HTTPClientAPI
internal import Primitives
internal import RaftStore
package import ServerLogging

/// Moves the damaged data of a cluster's member aside when it starts, so that it joins as an empty node. It gets a new
/// identity then, and the old one is never used again, so it cannot vote twice in a term.
package struct SelfRepair: Sendable {
  /// A copy of the members beside the node's identity, because a damaged state cannot tell them.
  static let membersFile = "members"
  /// The other nodes may be starting, too, or electing a leader.
  private static let timeout: TimeSpan = .seconds(8)

  private let folder: String

  /// - Parameter folder: the data folder.
  package init(folder: String) { self.folder = folder }

  /// The folder that receives the damaged data.
  package var aside: String { folder + "/damaged" }
  package var hasRunBefore: Bool { File.exists(aside) }

  static func notedMembers(in folder: String) -> ClusterConfiguration? {
    (try? File.read(folder + "/raft/" + membersFile, upTo: 256 << 10)).flatMap { ClusterConfiguration(encoded: $0) }
  }

  /// Nil if the node has no other members to ask.
  private var membership: (members: ClusterConfiguration, identity: NodeIdentity)? {
    let own = folder + "/raft"
    guard let members = Self.notedMembers(in: folder),
      members.members.count > 1, !RemovalMarker.exists(in: own), StoppedNode.hasIdentity(folder),
      let identity = try? NodeIdentity(folder: own, random: .system)
    else { return nil }
    return (members, identity)
  }

  /// Whether `run` would move the data aside now.
  func isPossible(http: any HTTPClient) -> Bool {
    guard !hasRunBefore, let (members, identity) = membership else { return false }
    return StateHashes(of: members, as: identity, store: nil, http: http).agreed(in: members, without: identity.id)
      != nil
  }

  /// - Returns: false if the data stays where it is. The log says why.
  package func run(http: any HTTPClient, log: Logger) -> Bool {
    guard membership != nil else { return false }
    guard !hasRunBefore else {
      log.error("this node has repaired itself before, so its disk may be failing; delete \(aside) to allow it again")
      return false
    }
    let end = Deadline(after: Self.timeout)
    while !isPossible(http: http) {
      guard !end.hasPassed else {
        log.error("this node keeps its damaged data, because too few other nodes are healthy and agree on theirs")
        return false
      }
      usleep(250_000)
    }
    do { try StoppedNode.moveData(of: folder, to: aside) } catch {
      log.error("cannot move the damaged data aside", [("error", error.description)])
      return false
    }
    log.warn("moved the damaged data aside; this node gets the data from the other nodes", [("folder", aside)])
    return true
  }
}

extension ClusterNode {
  /// Asks with the members and the identity in memory, because their files may be gone.
  private var othersAgree: Bool {
    guard let members = store.clusterStatus?.configuration, let identity else { return false }
    return StateHashes(of: members, as: identity, store: nil, http: http).agreed(in: members, without: identity.id)
      != nil
  }

  /// Calls `restart` when this node has found damage that a start would repair.
  package func watchForDamage(repair: SelfRepair, restart: @escaping @Sendable () -> Void) {
    BackgroundThread { [weak self] in
      var backoff = Backoff(shortest: .seconds(1), longest: .minutes(1))
      var pause = backoff.next()
      while let self, !wait(pause) {
        // The store has noted the damage for the next start when it leaves the cluster.
        guard store.damage != nil || store.deletion != nil, store.clusterStatus?.failure != nil else { continue }
        if store.deletion == nil ? repair.isPossible(http: http) : othersAgree, !wait(.zero) {
          log.warn("starting again to repair the damaged data")
          return restart()
        }
        pause = backoff.next()
      }
    }?.detach()
  }
}
