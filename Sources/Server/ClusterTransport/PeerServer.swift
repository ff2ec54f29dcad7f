package import Consensus
package import HTTPServer
internal import Primitives

/// Answers the other nodes on the cluster address. Only members get anything, and each speaks only for itself.
package struct PeerServer: HTTPHandler {
  package struct Calls: Sendable {
    /// The members that this node knows.
    package var members: @Sendable () -> [Member]
    package var receive: @Sendable (Envelope) -> Void
    package var sendState: @Sendable (_ output: ([UInt8]) throws -> Void) throws -> Void
    /// True if this node is certainly the leader, so that all others are no members.
    package var knowsAllMembers: @Sendable () -> Bool = { false }
    /// Answers all other requests of members.
    package var answer: @Sendable (HTTPRequest, Member) -> HTTPResponse = { _, _ in HTTPResponse(status: 404) }

    package init(
      members: @escaping @Sendable () -> [Member], receive: @escaping @Sendable (Envelope) -> Void,
      sendState: @escaping @Sendable (_ output: ([UInt8]) throws -> Void) throws -> Void
    ) {
      self.members = members
      self.receive = receive
      self.sendState = sendState
    }
  }

  private let calls: Calls

  package init(_ calls: Calls) { self.calls = calls }

  /// The settings of the listener on the cluster address.
  package static func listener(host: String, port: Int, _ identity: NodeIdentity) -> ListenerSettings {
    // The certificates of other nodes have no common authority. `handle` compares them with the members' ones.
    let tls = TLSSettings(
      certificateFile: identity.path, keyFile: identity.path, minVersion: .tls13, maxVersion: .tls13, http2: false)
    return ListenerSettings(address: .tcp(host: host, port: port), tls: tls, maxRequestBytes: 160 << 20)
  }

  package func handle(_ request: HTTPRequest) -> HTTPResponse {
    guard let shown = request.clientCertificates.first.map({ Base64.encode($0) }),
      let member = calls.members().first(where: { $0.certificate == shown })
    else { return HTTPResponse(status: calls.knowsAllMembers() ? 410 : 403) }
    switch (request.method, request.path) {
    case ("POST", "/raft"): return receive(request.body, from: member)
    case ("GET", "/state"):
      return HTTPResponse(status: 200, body: .stream { [calls] writer in try calls.sendState { try writer.write($0) } })
    default: return calls.answer(request, member)
    }
  }

  private func receive(_ body: [UInt8], from member: Member) -> HTTPResponse {
    let isComplete = body.withUnsafeBytes { bytes -> Bool in
      var at = 0
      while at < bytes.count {
        let rest = UnsafeRawBufferPointer(rebasing: bytes[at...])
        guard let size = Envelope.size(rest), let message = rest.bytes(at: 0, count: size) else { return false }
        // Later versions can send kinds of messages that this one does not know.
        if let envelope = Envelope(message), envelope.sender == member.id { calls.receive(envelope) }
        at += size
      }
      return true
    }
    return HTTPResponse(status: isComplete ? 204 : 400)
  }

  package func failure(_ failure: HTTPFailure, listener: Int) -> HTTPResponse { HTTPResponse(status: failure.status) }
}
