internal import ClusterTransport
internal import Consensus
internal import EngineAPI
internal import Gateway
internal import HTTPServer
internal import Kernel
internal import Primitives
internal import RaftStore
internal import ServerLogging
internal import StorageAPI

/// Connects a node with the others of its cluster, and responds to them.
extension ClusterNode {
  func takePart() throws(EngineError) {
    try membership.withLock { (_) throws(EngineError) in
      guard !isRemoved, store.clusterStatus == nil else { return }
      do {
        guard try store.clusterMembers != nil else { return }
        try PeersFile(folder: settings.folder).apply(to: store, self: settings)
        let links = try openLinks()
        try store.enterCluster(
          as: links.identity.id, network: links.network, settings: settings.replica, mayLead: false)
      } catch { throw EngineError(status: 500, messages: ["cannot take part in the cluster: \(error)"]) }
    }
  }

  /// Opens the listener for the other nodes. Does nothing later.
  func connect() throws -> Links { try membership.withLock { (_) throws in try openLinks() } }

  /// Makes a node that was alone the first member of a cluster.
  func beginCluster() throws(EngineError) {
    do {
      try membership.withLock { (_) throws in
        guard store.clusterStatus == nil else { return }
        let links = try openLinks()
        try store.beginCluster(as: asMember(links.identity, .voter), network: links.network, settings: settings.replica)
      }
    } catch { throw EngineError(status: 500, messages: ["this node cannot begin a cluster: \(error)"]) }
    guard waitForStatus({ $0.isLeading }) else { throw Self.refused("this node does not lead its cluster yet") }
  }

  func requireClustering() throws(EngineError) {
    if settings.staysAlone { throw .invalid("the node's configuration has \"disable_clustering\"") }
  }

  /// The caller must hold `membership`.
  private func openLinks() throws -> Links {
    if let connected { return connected }
    try requireClustering()
    try RemovalMarker.makeFolder(settings.folder)
    let identity = try NodeIdentity(folder: settings.folder, random: random)
    let network = try PeerNetwork(identity, http: http, settings: settings.network, events: events)
    var limits = ServerLimits()
    limits.maxWorkers = node?.shares.workers ?? limits.maxWorkers
    limits.headerBytes = 256 << 10
    limits.maxConnections = min(limits.maxConnections, DescriptorBudget.peers)
    let server = try HTTPServer(
      listeners: settings.endpoints.map { PeerServer.listener(host: $0.host, port: $0.port, identity) }, limits: limits,
      handler: PeerServer(network, calls),
      log: { [log] level, message in log.log(LogLevel(api: level) ?? .info, message) })
    try server.start()
    let made = Links(identity: identity, network: network, server: server)
    links.withLock { $0 = made }
    return made
  }

  private var events: PeerNetwork.Events {
    var events = PeerNetwork.Events(
      members: { [weak self] in self?.peers ?? [] }, receive: { [weak self] in self?.store.receive($0) })
    events.respond = { [weak self] in self?.respondToRateLimitCall($0) ?? [] }
    events.lost = { [weak self] in self?.store.lost($0) }
    events.reached = { [weak self] member, failure in
      // Otherwise, `report` judges the member. Two opinions could alternate in the log.
      guard let self, let leader = store.clusterStatus?.leader, leader != member.id else { return }
      reached(member, failure: failure)
    }
    return events
  }

  private var calls: PeerServer.Calls {
    var calls = PeerServer.Calls(sendState: { [weak self] output in try self?.store.sendState(to: output) })
    calls.knowsAllMembers = { [weak self] in
      guard let self, store.clusterStatus?.isLeading == true else { return false }
      return (try? store.confirmReads()) != nil
    }
    calls.respond = { [weak self] request, member in
      self?.respond(request, from: member) ?? HTTPResponse(status: 503)
    }
    calls.reserveBody = { [weak self] head, length, wake in
      guard let resolved = ForwardedRequest.resolved(in: head) else { return nil }
      return self?.server.withLock { $0 }?.gateway.reserveBody(of: resolved, length: length, wake: wake)
    }
    calls.failure = { [weak self] failure in
      self?.server.withLock { $0 }?.gateway.failure(failure, listener: 0) ?? HTTPResponse(status: failure.status)
    }
    return calls
  }

  private func respond(_ request: HTTPRequest, from member: Consensus.Member) -> HTTPResponse {
    switch (request.method, request.path) {
    case ("POST", "/heartbeat"): return respondToHeartbeat(request.body, from: member)
    case ("GET", "/leader"): return describeLeader()
    case ("POST", StateHashes.path): return respondToStateHash(request.body, from: member)
    case ("POST", Self.usesPath), ("POST", Self.savingUsesPath): return respondToUses(request)
    case ("POST", ForwardedUploads.path): return uploads.receive(request)
    case ("POST", Self.restorePermissionPath): return respondToRestorePermission(request.body)
    case ("POST", "/leave"):
      // The old leader asks as soon as it knows the new one, which must first commit an entry of its own term.
      _ = waitForStatus(atMost: .seconds(1)) { $0.isLeading }
      do throws(EngineError) {
        try change { () throws(StoreError) in try store.removeMember(member.id) }
        return HTTPResponse(status: 204)
      } catch { return HTTPResponse(status: 503) }
    default:
      if let request = uploads.complete(request), let server = server.withLock({ $0 }), server.node.state != nil,
        let resolved = ForwardedRequest.resolved(in: request)
      {
        return RelayedStreams.marked(server.gateway.handle(resolved))
      }
      // A standby sends its request again after this response. That includes one of `ProtocolVersion.oldest`, which
      // forwards in another form until the leader has responded to its first heartbeat.
      return HTTPResponse(status: 503, headers: [(ForwardedRequest.refusal, "true")])
    }
  }
}
