internal import ClusterTransport
internal import Consensus
internal import HTTPClientAPI
internal import HTTPServer
internal import Kernel
internal import Primitives
internal import RaftStore

/// Brings the uses of secrets that standbys have served to the leader (`UseRecorder`).
extension ClusterNode {
  /// A standby posts a batch here. Status 204 says that it is stored.
  static let usesPath: String = "/uses"
  /// The leader asks here that a standby sends its uses now. Status 204 says that all are stored.
  static let savingUsesPath: String = "/uses/save"

  package func sendUsesToLeader(_ batch: [UInt8]) -> Bool {
    guard !isRemoved, let status = store.clusterStatus else { return false }
    // A node that has handed over in order to stop may never learn who leads.
    let others = status.configuration.members.filter { $0.id != status.id }
    let leader = others.filter { $0.id == status.leader }
    return (leader.isEmpty ? others : leader).contains { isAccepted(batch, at: Self.usesPath, by: $0) }
  }

  package func collectUses() -> Bool {
    guard let status = store.clusterStatus else { return true }
    let others = status.configuration.members.filter { $0.id != status.id }
    return others.filter { !isAccepted([], at: Self.savingUsesPath, by: $0) }.isEmpty
  }

  private func isAccepted(_ body: [UInt8], at path: String, by member: Consensus.Member) -> Bool {
    guard let identity else { return false }
    var request = PeerNetwork.request("POST", path, to: member, identity)
    request.body = body
    request.limits.connect = .seconds(1)
    request.limits.total = .seconds(10)
    return (try? http.send(request))?.status == 204
  }

  func respondToUses(_ request: HTTPRequest) -> HTTPResponse {
    // A node finds out that it has lost uses only when it is unsealed.
    guard let node, !node.isSealed else { return HTTPResponse(status: 503) }
    let recorder = node.useRecorder
    let isStored = Blocking.run { request.path == Self.usesPath ? recorder.receive(request.body) : recorder.save() }
    return HTTPResponse(status: isStored ? 204 : 503)
  }
}
