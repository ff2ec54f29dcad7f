package import Consensus
internal import Cryptography
package import HTTPClientAPI
internal import Primitives
internal import X509

/// Reaches the other nodes over mutual TLS. Each node has a queue with a thread, so a node that does not answer delays
/// nobody else. Messages that wait together travel in one request.
package final class PeerNetwork: ClusterNetwork {
  private let identity: NodeIdentity
  private let http: any HTTPClient
  /// Gets the nodes whose process has ended.
  private let lost: @Sendable (NodeID) -> Void
  private let reached: @Sendable (Member, _ failure: String?) -> Void
  private let queues = Locked<[NodeID: PeerQueue]>([:])

  /// - Parameter reached: gets the outcome of each attempt to send messages.
  package init(
    _ identity: NodeIdentity, http: any HTTPClient, reached: (@Sendable (Member, _ failure: String?) -> Void)? = nil,
    lost: @escaping @Sendable (NodeID) -> Void
  ) {
    self.reached = reached ?? { _, _ in }
    self.identity = identity
    self.http = http
    self.lost = lost
  }

  package func send(_ envelope: Envelope, to member: Member) {
    let queue = queues.withLock { queues -> PeerQueue in
      if let queue = queues[member.id] { return queue }
      let prepared = Locked<(member: Member, request: OutboundRequest)?>(nil)
      let queue = PeerQueue { [http, identity, lost, reached] member, body in
        var request = prepared.withLock { prepared -> OutboundRequest in
          if let prepared, prepared.member == member { return prepared.request }
          let request = Self.request("POST", "/raft", to: member, identity)
          prepared = (member, request)
          return request
        }
        request.body = body
        request.limits.connect = .milliseconds(500)
        // After an interruption, TCP waits for seconds before it sends again. A new connection does not.
        request.limits.total = body.count < 64 << 10 ? .seconds(1) : .seconds(10)
        do throws(HTTPClientError) {
          let status = try http.send(request).status
          reached(member, Self.refusal(status))
          return status == 204
        } catch {
          reached(member, error.description)
          if error.kind == .unreachable { lost(member.id) }
          return false
        }
      }
      queues[member.id] = queue
      return queue
    }
    queue.add(envelope.encoded, member)
  }

  package func fetchState(from member: Member, receive: (ArraySlice<UInt8>) -> Bool) {
    var request = Self.request("GET", "/state", to: member, identity)
    request.limits.total = nil
    request.limits.idle = .seconds(30)
    _ = try? http.stream(request, receive: receive)
  }

  /// Why a member that has answered with this status takes no messages; nil if it does.
  package static func refusal(_ status: Int) -> String? {
    status == 403 || status == 410 ? "it does not know this node as a member" : nil
  }

  /// A request that only this member can answer. Its key is pinned, so the dates of its certificate and the clocks do
  /// not matter.
  package static func request(
    _ method: String, _ path: String, to member: Member, _ identity: NodeIdentity
  ) -> OutboundRequest {
    var request = OutboundRequest(method, "https://\(member.address)\(path)")
    request.tls.pinnedKey = pin(member.certificate)
    request.tls.serverName = NodeIdentity.serverName
    request.tls.certificate = pem(identity.certificate)
    request.tls.key = identity.key
    request.proxy = .none
    return request
  }

  /// A certificate that cannot be read gives a pin that no server matches.
  private static func pin(_ certificate: String) -> [UInt8] {
    let key = (try? Certificate(der: Base64.decode(certificate)))?.publicKey ?? []
    return HashFunction.sha256.digest(of: key)
  }

  private static func pem(_ certificate: String) -> String {
    PEM.encode("CERTIFICATE", (try? Base64.decode(certificate)) ?? [])
  }

  package func stop() {
    for queue in queues.withLock({ $0.values }) { queue.stop() }
  }
}

/// The messages for one node.
private final class PeerQueue: Sendable {
  private struct Waiting {
    var member: Member?
    var bytes: [UInt8] = []
    var isStopped = false
  }

  /// If more is waiting, the node does not keep up. It asks again for what it lacks.
  private static let limit = 128 << 20
  private static let retryDelay = TimeSpan.milliseconds(50)

  private let waiting = ConditionLocked(Waiting())

  /// - Parameter send: returns false if the messages did not arrive.
  init(_ send: @escaping @Sendable (Member, [UInt8]) -> Bool) {
    let waiting = waiting
    BackgroundThread {
      while let (member, bytes) = waiting.wait(until: { waiting -> (Member, [UInt8])?? in
        if waiting.isStopped { return .some(nil) }
        guard let member = waiting.member, !waiting.bytes.isEmpty else { return nil }
        defer { waiting.bytes = [] }
        return (member, waiting.bytes)
      }) ?? nil {
        if send(member, bytes) { continue }
        // Old messages are of no use by then.
        _ = waiting.wait(atMost: Self.retryDelay) { $0.isStopped ? true : nil }
        waiting.withLock { $0.bytes = [] }
      }
    }?.detach()
  }

  func add(_ message: [UInt8], _ member: Member) {
    waiting.update { waiting in
      waiting.member = member
      if waiting.bytes.count + message.count <= Self.limit { waiting.bytes += message }
    }
  }

  func stop() { waiting.update { $0.isStopped = true } }
}
