internal import ClusterTransport
internal import Consensus
package import Gateway
internal import HTTPClientAPI
package import HTTPServer
internal import Kernel
internal import Primitives

/// Passes clients' requests on to the leader.
extension ClusterNode: RequestForwarder {
  /// How long a request waits while there is no leader. An election takes less time.
  private static let leaderTimeout = TimeSpan.seconds(5)
  /// Longer than the leader works on a request by default.
  private static let responseTimeout = TimeSpan.seconds(100)
  /// How long a former leader may take to respond. After a step-down it does so at once, but a frozen one never does.
  private static let formerLeaderTimeout = TimeSpan.seconds(2)
  private static let crowd: Int = 32

  package func forward(_ resolved: ResolvedRequest) -> HTTPResponse? {
    let response = askLeader { leader, links -> HTTPResponse? in
      switch send(resolved, to: leader, links) {
      case .response(let response): response
      case .unknown: .error(503, "the connection to the leader broke: the request may have been processed or not")
      case .repeatable: nil
      }
    }
    return response ?? (node?.state == nil ? .leaderNotFound : nil)
  }

  /// Repeats `attempt` until it has a result. A node that has just joined may not know the leader's address yet.
  /// - Returns: nil after `leaderTimeout`, or if this node has become the leader itself.
  func askLeader<R>(_ attempt: (_ leader: Consensus.Member, Links) -> R?) -> R? {
    let end = Deadline(after: Self.leaderTimeout)
    while let status = store.clusterStatus, let links = connected, node?.state == nil {
      if let leader = status.configuration[status.leader ?? 0], leader.id != links.identity.id,
        let result = attempt(leader, links)
      {
        return result
      }
      guard !end.hasPassed, awaitChange(from: status) else { break }
    }
    return nil
  }

  package func canRelayStream() -> Bool {
    // Like other requests, a stream waits for a leader, for example on a node that has just joined.
    _ = askLeader { _, _ in true }
    return relayedStreams.hasRoom
  }

  /// Waits a moment for another status. Returns false if too many requests wait, because they must not keep the node
  /// from responding to others.
  private func awaitChange(from status: ClusterStatus) -> Bool {
    func wait() { _ = store.waitForClusterChange(from: status, atMost: .milliseconds(50)) }
    if Blocking.callOut(wait) != nil { return true }
    // Requests to other systems can have used up that limit, so a few wait on their worker, as forwarded ones do.
    let isCrowded = beginForwarding()
    defer { endForwarding() }
    if !isCrowded { Blocking.run(wait) }
    return !isCrowded
  }

  /// Counts a request until `endForwarding`. Returns whether there is a crowd of others.
  private func beginForwarding() -> Bool {
    forwardedRequests.withLock { count in
      defer { count += 1 }
      return count >= Self.crowd
    }
  }

  private func endForwarding() { forwardedRequests.withLock { $0 -= 1 } }

  package func awaitLeaderContact() {
    guard lacksLeaderContact else { return }
    let end = Deadline(after: Heartbeats.responseTimeout)
    _ = Blocking.callOut { while lacksLeaderContact, !end.hasPassed, !wait(.milliseconds(2)) {} }
  }

  enum ForwardingOutcome {
    case response(HTTPResponse)
    /// The leader certainly did not begin to process the request, or it is a read. So another node can.
    case repeatable
    case unknown
  }

  private func send(_ resolved: ResolvedRequest, to leader: Consensus.Member, _ links: Links) -> ForwardingOutcome {
    let request = resolved.request
    var outbound = PeerNetwork.request("POST", ForwardedRequest.path, to: leader, links.identity)
    ForwardedRequest.write(resolved, to: &outbound)
    outbound.isIdempotent = OutboundRequest.isRead(method: request.method)
    let isCrowded = beginForwarding()
    defer { endForwarding() }
    // A crowd's handshakes share the processor. With one short limit, all would fail and begin again.
    outbound.limits.connect = isCrowded ? .seconds(20) : .seconds(1)
    outbound.limits.total = max(Self.responseTimeout, resolved.maxDuration)
    outbound.limits.responseBytes = 256 << 20
    let isReplaced = hasBeenReplaced(leader.id)
    outbound.isObsolete = { [client = resolved.followedClient] in isReplaced() || client?.hasLeft == true }
    if let outcome = upload(request, for: &outbound, to: leader, links) { return outcome }
    do throws(HTTPClientError) {
      let (head, rest) = try http.open(outbound, streamField: RelayedStreams.field)
      guard head[header: ForwardedRequest.refusal] == nil else { return .repeatable }
      var response = ForwardedRequest.response(head)
      if let rest { response.body = relayedStreams.body(of: head, rest) }
      return .response(response)
    } catch {
      let isLeaderGone = error.kind == .unreachable || error.kind == .tls
      return !error.mayHaveArrived || (outbound.isIdempotent && isLeaderGone) ? .repeatable : .unknown
    }
  }

  /// Returns a function that tells whether this node has not known the leader as such for `formerLeaderTimeout`.
  private func hasBeenReplaced(_ leader: NodeID) -> @Sendable () -> Bool {
    let lastSeen = Locked(WallClock.monotonicNanoseconds())
    return { [store] in
      let now = WallClock.monotonicNanoseconds()
      let isLeading = store.clusterStatus?.leader == leader
      return lastSeen.withLock { lastSeen in
        if isLeading { lastSeen = now }
        return now - lastSeen > UInt64(Self.formerLeaderTimeout.nanoseconds)
      }
    }
  }
}
