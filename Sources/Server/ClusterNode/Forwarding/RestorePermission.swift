internal import ClusterTransport
internal import Consensus
package import Gateway
internal import HTTPClientAPI
internal import HTTPServer
internal import JSONText
internal import Primitives
internal import RaftStore

/// Lets a standby ask the leader whether a client may restore, before it takes a snapshot of any size from that client.
extension ClusterNode {
  static let restorePermissionPath: String = "/may-restore"
  private static let permissionTimeout: TimeSpan = .seconds(5)

  package func leaderPermits(_ restore: RestoreRequest) -> Bool {
    askLeader { leader, links -> Bool? in
      var request = PeerNetwork.request("POST", Self.restorePermissionPath, to: leader, links.identity)
      request.body = JSONText(JSONValue.strings([restore.token, restore.path, restore.clientAddress])).bytes
      request.limits.total = Self.permissionTimeout
      // Anybody can cause this call, so it must not take all workers while the leader is slow.
      guard let response = Blocking.callOut({ try? http.send(request) }) else { return false }
      return response.map { $0.status == 204 }
    } ?? false
  }

  func respondToRestorePermission(_ body: [UInt8]) -> HTTPResponse {
    let fields = (try? JSONParser.parse(body))?.arrayValue?.compactMap(\.stringValue) ?? []
    guard fields.count == 3, let gateway = server.withLock({ $0 })?.gateway else { return HTTPResponse(status: 400) }
    let restore = RestoreRequest(token: fields[0], path: fields[1], clientAddress: fields[2])
    return HTTPResponse(status: gateway.permits(restore) ? 204 : 403)
  }
}
