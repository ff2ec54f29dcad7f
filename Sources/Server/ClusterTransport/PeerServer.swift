package import Consensus
package import HTTPServer
internal import Primitives

/// Responds to the other nodes on the cluster address. Only members get anything, and each speaks only for itself.
package struct PeerServer: HTTPUpgradeHandler {
  package struct Calls: Sendable {
    package var sendState: @Sendable (_ output: ([UInt8]) throws -> Void) throws -> Void
    /// True if this node is certainly the leader, so that all others are not members.
    package var knowsAllMembers: @Sendable () -> Bool = { false }
    /// Responds to all other requests of members.
    package var respond: @Sendable (HTTPRequest, Member) -> HTTPResponse = { _, _ in HTTPResponse(status: 404) }
    /// `HTTPHandler.reserveBody` for the requests of members.
    package var reserveBody:
      @Sendable (_ head: HTTPRequest, _ length: Int?, _ wake: @escaping @Sendable () -> Void) -> (
        any HTTPBodyReservation
      )? = {
        _, _, _ in nil
      }
    /// `HTTPHandler.failure`. A standby passes the response on to its client.
    package var failure: @Sendable (HTTPFailure) -> HTTPResponse = { HTTPResponse(status: $0.status) }

    package init(sendState: @escaping @Sendable (_ output: ([UInt8]) throws -> Void) throws -> Void) {
      self.sendState = sendState
    }
  }

  static let framesPath: String = "/frames"
  static let framesProtocol: String = "coffer-frames"

  private let network: PeerNetwork
  private let calls: Calls

  package init(_ network: PeerNetwork, _ calls: Calls) {
    self.network = network
    self.calls = calls
  }

  /// The settings of the listener on the cluster address.
  package static func listener(host: String, port: Int, _ identity: NodeIdentity) -> ListenerSettings {
    // The certificates of other nodes have no common authority. `handle` compares them with the members' ones.
    let tls = TLSSettings(
      certificateFile: identity.path, keyFile: identity.path, minVersion: .tls13, maxVersion: .tls13, http2: false)
    return ListenerSettings(address: .tcp(host: host, port: port), tls: tls, maxRequestBytes: 160 << 20)
  }

  package func handle(_ request: HTTPRequest) -> HTTPResponse {
    guard let member = sender(of: request) else {
      return HTTPResponse(status: calls.knowsAllMembers() ? 410 : 403)
    }
    switch (request.method, request.path) {
    case ("GET", Self.framesPath) where request.headers["upgrade"] == upgradeProtocol:
      return HTTPResponse(status: 101)
    case ("GET", "/state"):
      return HTTPResponse(status: 200, body: .stream { [calls] writer in try calls.sendState { try writer.write($0) } })
    default: return calls.respond(request, member)
    }
  }

  package var upgradeProtocol: String { Self.framesProtocol }

  package func take(_ connection: UpgradedConnection, of request: HTTPRequest) {
    guard let member = sender(of: request) else { return }
    network.peer(member.id)?.adopt(connection, with: member, opener: member.id)
  }

  private func sender(of request: HTTPRequest) -> Member? {
    guard let shown = request.clientCertificates.first.map({ Base64.encode($0) }) else { return nil }
    return network.events.members().first { $0.certificate == shown }
  }

  package func failure(_ failure: HTTPFailure, listener: Int) -> HTTPResponse { calls.failure(failure) }

  package func reserveBody(
    of head: HTTPRequest, length: Int?, wake: @escaping @Sendable () -> Void
  ) -> (any HTTPBodyReservation)? { sender(of: head) == nil ? nil : calls.reserveBody(head, length, wake) }
}
