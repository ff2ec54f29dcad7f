internal import ClusterTransport
internal import Consensus
package import EngineAPI
internal import HTTPClientAPI
internal import Kernel
internal import Primitives
internal import RaftStore
package import StorageAPI

/// Who belongs to the cluster, and who leads it.
extension ClusterNode {
  /// The members that this node knows. A node that joins only knows those that the leader named.
  var members: [Consensus.Member] {
    let known = store.clusterStatus?.configuration.members ?? []
    return known.isEmpty ? joining.withLock { $0.introduced } : known
  }

  func asMember(_ identity: NodeIdentity, _ role: Consensus.Member.Role) -> Consensus.Member {
    Consensus.Member(
      id: identity.id, name: settings.name, address: settings.peerAddress, certificate: identity.certificate,
      role: role)
  }

  package var isLeading: Bool {
    if isRemoved { return false }
    // In this order, because a node that begins a cluster gets its status before it stops being alone.
    let isAlone = store.isAlone
    if let status = store.clusterStatus { return status.isLeading }
    return isAlone && joining.withLock { $0.sealConfiguration == nil }
  }

  package var hasOtherNodes: Bool { members.count > 1 }

  package func confirmReads() throws(StoreError) { try store.confirmReads() }

  package func confirmStandbyReads() throws(StoreError) { try store.confirmFollowerReads() }

  package var appliedIndex: CommitIndex { store.appliedIndex }

  package func setUnsealed(_ isUnsealed: Bool) {
    store.setMayLead(isUnsealed)
    if !isUnsealed, store.clusterStatus?.isLeading == true { try? store.handOver() }
  }

  package func leadSealed() throws(EngineError) {
    try takePart()
    if isLeading { return }
    store.setMayLead(true)
    if waitForStatus({ $0.isLeading || ($0.leader ?? $0.id) != $0.id }), isLeading { return }
    setUnsealed(false)
    throw Self.refused("this node does not become the leader")
  }

  package func stepDown() throws(EngineError) {
    guard let status = store.clusterStatus, status.leader == status.id, status.configuration.voters.count > 1 else {
      return
    }
    // Only the leader can store what its plugins have done.
    let lifecycle = node?.lifecycle
    lifecycle?.pausePlugins()
    defer { lifecycle?.resumePlugins() }
    try stepDown(within: Self.changeTimeout)
    // A leader also steps down when it loses its majority.
    guard waitForStatus({ $0.leader != nil && $0.leader != $0.id }) else {
      throw Self.refused("no other node has taken over")
    }
  }

  func stepDown(within limit: TimeSpan) throws(EngineError) {
    guard let status = store.clusterStatus, status.isLeading, status.configuration.voters.count > 1 else { return }
    try change { () throws(StoreError) in try store.handOver() }
    if !waitForStatus(atMost: limit, { !$0.isLeading }) { throw Self.refused("no other node can take over now") }
  }

  package func remove(_ name: String) throws(EngineError) {
    guard store.clusterStatus != nil else { return }
    guard members.contains(where: { $0.name == name && $0.id == identity?.id }) else {
      return try change { () throws(StoreError) in try store.removeMember(named: name) }
    }
    guard members.count > 1 else { throw Self.refused("cannot remove the only node of the cluster") }
    try stepDown()
    guard let links = connected, let leader = members.first(where: { $0.id == store.clusterStatus?.leader }),
      let response = try? http.send(PeerNetwork.request("POST", "/leave", to: leader, links.identity)),
      response.status == 204
    else { throw Self.refused("the new leader could not remove this node: try again") }
  }

  /// Only one change of the members can be under way, so this tries again. A change that was made already has no
  /// effect.
  func change(_ body: () throws(StoreError) -> Void) throws(EngineError) {
    let end = Deadline(after: Self.changeTimeout)
    while true {
      do throws(StoreError) { return try body() } catch {
        guard !end.hasPassed, store.clusterStatus?.isLeading == true else {
          throw EngineError(status: 503, messages: ["the cluster could not be changed: \(error)"])
        }
      }
      _ = wait(.milliseconds(50))
    }
  }

  func waitForStatus(atMost limit: TimeSpan = changeTimeout, _ condition: (ClusterStatus) -> Bool) -> Bool {
    let end = Deadline(after: limit)
    return Blocking.run {
      while let status = store.clusterStatus {
        if condition(status) { return true }
        if end.hasPassed { return false }
        _ = store.waitForClusterChange(from: status, atMost: end.remaining)
      }
      return false
    }
  }

  /// Stores the addresses that the nodes report. A node keeps its identity when its address changes.
  ///
  /// An open connection hides a wrong address until the next restart, when a rollout has given it to all nodes. So the
  /// leader stores only an address at which the node responds.
  func updateAddresses(_ cluster: ClusterStatus, _ links: Links) {
    let reported = status.members
    for var member in cluster.configuration.members {
      guard let report = reported.first(where: { $0.name == member.name })?.report else { continue }
      let address = Self.peerAddress(report.clusterAddress)
      if address.isEmpty || address == member.address { continue }
      member.address = address
      guard member.id == cluster.id || responds(member, links) else { continue }
      do throws(StoreError) {
        try store.setAddress(address, of: member.name)
        log.info("a node has another address now", [("node", member.name), ("address", address)])
      } catch { log.warn("cannot store a node's new address yet", [("error", "\(error)")]) }
    }
  }

  /// Any response will do, because the request pins the member's key. Logs each failing address once.
  private func responds(_ member: Consensus.Member, _ links: Links) -> Bool {
    var request = PeerNetwork.request("GET", "/leader", to: member, links.identity)
    request.limits.connect = .seconds(1)
    request.limits.total = Heartbeats.responseTimeout
    request.isObsolete = { [store] in store.clusterStatus?.isLeading != true }
    do throws(HTTPClientError) { _ = try http.send(request) } catch {
      if heartbeats.failingAddresses.withLock({ $0.updateValue(member.address, forKey: member.id) }) != member.address {
        log.warn(
          "a node does not respond at its new cluster_addr, so it keeps the former one and is not ready",
          [("node", member.name), ("address", member.address), ("cause", error.description)])
      }
      return false
    }
    return true
  }

  /// Host and port of a cluster address.
  static func peerAddress(_ url: String) -> String {
    url.split(separator: "/").dropFirst().first.map(String.init) ?? ""
  }

  static func refused(_ text: String) -> EngineError { EngineError(status: 503, messages: [text]) }
}
