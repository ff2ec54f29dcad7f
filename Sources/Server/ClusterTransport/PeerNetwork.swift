package import Consensus
internal import Cryptography
package import HTTPClientAPI
package import Primitives
internal import X509

/// Reaches the other nodes over mutual TLS. Messages travel as frames on one long-lived connection for each member.
/// Snapshots and forwarded requests have connections of their own, so they delay no heartbeat.
package final class PeerNetwork: ClusterNetwork {
  package struct Settings: Sendable {
    /// A connection that is silent for this long is replaced.
    package var timeout: TimeSpan = .seconds(1)

    package init() {}
  }

  /// The threads of the connections call these, so they must not wait.
  package struct Events: Sendable {
    /// The members that this node knows. All others are refused, and lose their connections.
    package var members: @Sendable () -> [Member]
    package var receive: @Sendable ([Envelope]) -> Void
    /// Replies to a `call` of a member.
    package var respond: @Sendable ([UInt8]) -> [UInt8] = { _ in [] }
    /// Gets each failure to reach a member, and nil a few times a second while there is contact.
    package var reached: @Sendable (Member, _ failure: String?) -> Void = { _, _ in }
    /// Gets the nodes whose process has ended.
    package var lost: @Sendable (NodeID) -> Void = { _ in }

    package init(members: @escaping @Sendable () -> [Member], receive: @escaping @Sendable ([Envelope]) -> Void) {
      self.members = members
      self.receive = receive
    }
  }

  private let settings: Settings
  let events: Events
  private let identity: NodeIdentity
  private let http: any HTTPClient
  private let dialer: PeerDialer
  /// Nil after `stop`.
  private let peers: Locked<[NodeID: Peer]?> = Locked([:])

  package init(_ identity: NodeIdentity, http: any HTTPClient, settings: Settings, events: Events) throws {
    dialer = try PeerDialer(identity, timeout: settings.timeout)
    self.identity = identity
    self.http = http
    self.settings = settings
    self.events = events
  }

  func peer(_ id: NodeID) -> Peer? {
    peers.withLock { peers in
      if let peer = peers?[id] { return peer }
      peers?[id] = Peer(of: identity.id, dialer, settings, events)
      return peers?[id]
    }
  }

  package func send(_ envelope: Envelope, to member: Member) { peer(member.id)?.enqueue(envelope.encoded, to: member) }

  package func flush() {
    for peer in peers.withLock({ $0 ?? [:] }).values { peer.connection?.flush() }
  }

  /// Waits for what the member's `Events.respond` returns. Nil without a connection, or if no reply comes in time.
  package func call(_ member: NodeID, _ body: [UInt8]) -> [UInt8]? { peer(member)?.connection?.call(body) }

  package func fetchState(from member: Member, receive: (ArraySlice<UInt8>) -> Bool) {
    var request = Self.request("GET", "/state", to: member, identity)
    request.limits.total = nil
    request.limits.idle = .seconds(30)
    _ = try? http.stream(request, receive: receive)
  }

  /// Why a member that has responded with this status takes no messages; nil if it does.
  package static func refusal(_ status: Int) -> String? {
    status == 403 || status == 410 ? "it does not know this node as a member" : nil
  }

  /// A request that only this member can respond to. Its key is pinned, so the dates of its certificate and the clocks
  /// do not matter.
  package static func request(
    _ method: String, _ path: String, to member: Member, _ identity: NodeIdentity
  ) -> OutboundRequest {
    var request = OutboundRequest(method, "https://\(member.address)\(path)")
    request.tls.pinnedKey = pin(member.certificate)
    request.tls.serverName = NodeIdentity.serverName
    request.tls.certificate = identity.certificatePEM
    request.tls.key = identity.key
    request.proxy = .none
    return request
  }

  /// A certificate that cannot be read gives a pin that no server matches.
  private static func pin(_ certificate: String) -> [UInt8] {
    let key = (try? Certificate(der: Base64.decode(certificate)))?.publicKey ?? []
    return HashFunction.sha256.digest(of: key)
  }

  package func stop() {
    for peer in peers.withLock({ $0.take() ?? [:] }).values { peer.stop() }
  }
}
