internal import ClusterTransport
internal import Consensus
internal import EngineAPI
package import Gateway
package import HTTPClientAPI
internal import HTTPServer
package import Kernel
package import Primitives
package import RaftStore
package import ServerLogging
package import ServerProblems

/// A server's part in the cluster that replicates its storage. A server without other nodes is alone: it listens for no
/// peers, and needs no consensus.
package final class ClusterNode: ClusterControl {
  /// What exists as soon as there can be other nodes.
  struct Links: Sendable {
    let identity: NodeIdentity
    let network: PeerNetwork
    let server: HTTPServer
  }

  let settings: ClusterNodeSettings
  let store: RaftStore
  let http: any HTTPClient
  /// How many wait for the leader.
  let forwardedRequests: Locked<Int> = Locked(0)
  let clock: WallClock
  let random: RandomSource
  let log: Logger
  let heartbeats = Heartbeats()
  let uploads: ForwardedUploads
  let relayedStreams: RelayedStreams = RelayedStreams(limit: DescriptorBudget.relayedStreams)
  let joining = Locked(JoiningState())
  let handoverRule = Locked(HandoverRule())
  /// When to ask the members for their leader, in monotonic nanoseconds. Nil while this node reaches it.
  let leaderSearch = Locked<UInt64?>(nil)
  /// The nodes that the configuration names, or that Kubernetes may run.
  let configuredPeers = Locked<[JoinTarget]>([])
  let links = Locked<Links?>(nil)
  let server = Locked<(node: Node, gateway: HTTPGateway)?>(nil)
  private let removed: Locked<Bool>
  private let isStopped = ConditionLocked(false)
  /// One thread at a time connects this node, or changes the members.
  let membership = FiberMutex(())

  /// How long changes of the members and of the leader may take.
  static let changeTimeout = TimeSpan.seconds(10)

  package init(
    _ settings: ClusterNodeSettings, store: RaftStore, http: any HTTPClient, clock: WallClock = .system,
    random: RandomSource = .system, log: Logger
  ) {
    self.settings = settings
    self.store = store
    self.http = http
    self.clock = clock
    self.random = random
    self.log = log
    uploads = ForwardedUploads(spool: SpoolFolder(settings.folder))
    removed = Locked(RemovalMarker.exists(in: settings.folder))
  }

  /// Begins to take part in the cluster, if the data belongs to one.
  /// - Parameter gateway: responds to the requests that standbys pass on.
  package func start(_ node: Node, gateway: HTTPGateway) {
    server.withLock { $0 = (node, gateway) }
    do throws(EngineError) { try takePart() } catch {
      log.error("cannot take part in the cluster yet", [("error", error.messages.joined(separator: "; "))])
    }
    BackgroundThread { [weak self] in while let self, self.followLeader() {} }?.detach()
    BackgroundThread { [weak self] in while let self, self.reportToLeader() {} }?.detach()
    BackgroundThread { [weak self] in while let self, self.prepareReads() {} }?.detach()
    watchStorage()
  }

  /// Hands the leadership over, and goes on as a standby for this time. Returns at once if there is no other voter.
  package func drain(for time: TimeSpan) {
    guard time > .zero, let status = store.clusterStatus, status.configuration.voters.count > 1 else { return }
    let end = Deadline(after: time)
    try? stepDown(within: time)
    if !end.hasPassed { _ = wait(end.remaining) }
  }

  package func stop(handingOverWithin limit: TimeSpan) {
    isStopped.update { $0 = true }
    if isLeading { try? stepDown(within: min(limit, Self.changeTimeout)) }
    let links = connected
    links?.server.stop(grace: .seconds(1))
    links?.network.stop()
  }

  /// Waits for this time, unless the node stops.
  func wait(_ time: TimeSpan) -> Bool { isStopped.wait(atMost: time) { $0 ? true : nil } ?? false }

  var connected: Links? { links.withLock { $0 } }
  var node: Node? { server.withLock { $0?.node } }
  var identity: NodeIdentity? { connected?.identity }
  package var isRemoved: Bool { removed.withLock { $0 } }
  package var problems: [ServerProblem] { storageProblems + consensusProblems + peerProblems }

  // MARK: Threads

  /// - Returns: false when the node stops.
  private func followLeader() -> Bool {
    if isStopped.withLock({ $0 }) { return false }
    if let status = store.clusterStatus {
      node?.clusterRole.followLeadership()
      // The node has stepped back, and loads its state anew when it leads again.
      if status.condition.isSuspended, node?.state == nil { store.resumeLeading() }
      node?.clusterRole.refreshStandby()
      if status.isLeading { removeAbandonedRestore() }
      uploads.removeAbandoned()
      _ = store.waitForClusterChange(from: status, atMost: .seconds(1))
    } else {
      _ = wait(.seconds(1))
    }
    return true
  }

  private func removeAbandonedRestore() {
    do { try store.removeAbandonedRestore() } catch {
      log.warn("cannot delete an incomplete restore yet; will retry", [("error", "\(error)")])
    }
  }

  private func prepareReads() -> Bool {
    node?.clusterRole.prepareStandbyReads()
    return !wait(.milliseconds(500))
  }

  private func reportToLeader() -> Bool {
    if isStopped.withLock({ $0 }) { return false }
    giveWayIfUnhealthy()
    if !isRemoved, let status = store.clusterStatus, let links = connected {
      if status.isLeading { updateAddresses(status, links) }
      let pause = status.isLeading ? Heartbeats.interval : report(withIntroducedMembers(status), links)
      searchLeader(status, links)
      // A new leader hears from this node at once, and this node soon notices that the leader's process has ended.
      _ = store.waitForClusterChange(from: status, atMost: pause)
    } else {
      _ = wait(.seconds(1))
    }
    return true
  }

  /// The leader has said that this node is no longer a member.
  func leave() {
    do { try RemovalMarker.write(to: settings.folder) } catch {
      log.error("cannot store that this node was removed from its cluster", [("error", "\(error)")])
    }
    removed.withLock { $0 = true }
    store.leaveCluster()
    node?.clusterRole.leaveCluster()
  }
}
