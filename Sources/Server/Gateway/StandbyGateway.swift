package import HTTPServer
package import Kernel
internal import Primitives

/// Passes requests on to the leader of the cluster.
package protocol RequestForwarder: Sendable {
  /// Nil if this node has become the leader itself.
  func forward(_ resolved: ResolvedRequest) -> HTTPResponse?

  /// Whether `forward` can pass on one more streamed response.
  func canRelayStream() -> Bool

  /// Waits for a short time if a leader is known, but has not yet responded to this node's report.
  func awaitLeaderContact()

  /// False also if the leader does not respond.
  func leaderPermits(_ restore: RestoreRequest) -> Bool
}

/// Serves the clients of a node that may be a standby. A standby responds to requests about itself, serves reads, and
/// passes all other requests on.
package struct StandbyGateway: HTTPHandler {
  private let gateway: HTTPGateway
  private let node: Node
  private let forwarder: any RequestForwarder

  package init(_ gateway: HTTPGateway, node: Node, forwarder: any RequestForwarder) {
    self.gateway = gateway
    self.node = node
    self.forwarder = forwarder
  }

  /// What each node knows about itself.
  private static let ownPaths: StringSet = [
    "sys/health", "sys/init", "sys/leader", "sys/seal", "sys/seal-status", "sys/storage/raft/join", "sys/unseal",
    "sys/internal/ui/feature-flags",
  ]
  /// What concerns the process of the leader. Clients have to ask the leader itself.
  private static let redirectedPaths: StringSet = [
    "sys/config/state/sanitized", "sys/host-info", "sys/in-flight-req", "sys/metrics",
  ]
  /// The limit for bodies in memory. Only snapshots are larger.
  private static let longestForwardedBody = 128 << 20

  package func handle(_ request: HTTPRequest) -> HTTPResponse {
    guard node.standby != nil, request.path.hasPrefix("/v1/"),
      let bytes = PercentEncoding.decodeBytes(request.path.utf8.dropFirst(4))
    else { return gateway.handle(request) }
    if let refusal = gateway.refusal(of: request) { return refusal }
    let path = String(decoding: bytes, as: UTF8.self)
    if Self.ownPaths.contains(path) || gateway.hasOpenMetrics(request) { return gateway.handle(request) }
    let isStream = Self.isStream(path, request.method) || subscribesInNamespace(path, request)
    // Any value means that the client wants no forwarding.
    if request.headers["x-vault-no-request-forwarding"] != nil || Self.redirectedPaths.contains(path)
      || path.hasPrefix("sys/pprof/") || request.body.count > Self.longestForwardedBody
      || isStream && !forwarder.canRelayStream()
    {
      return redirect(request)
    }
    let admitted = node.admitting(path, header: request.namespace, bodyBytes: request.body.count) {
      // Only the leader has the events.
      (isStream ? nil : gateway.handleOnStandby(request))
        ?? gateway.forward(request) { resolved in
          var resolved = resolved
          if node.isForPlugin(path, header: request.namespace) { resolved.followedClient = request.client }
          return forwarder.forward(resolved)
        }
    }
    guard let admitted else {
      var refusal: HTTPResponse = .error(503, WorkerShares.refusal)
      refusal.headers.append(("Retry-After", "1"))
      return refusal
    }
    guard let response = admitted else { return gateway.handle(request) }
    // After this response, `sys/health` and `sys/leader` must not say that the leader is out of reach.
    if response.status < 500 { forwarder.awaitLeaderContact() }
    return response
  }

  private static func isStream(_ path: String, _ method: String) -> Bool {
    path == "sys/monitor" || path.hasPrefix("sys/events/subscribe/")
      || path == "sys/storage/raft/snapshot" && method == "GET"
  }

  /// The path of a secret can look the same. If this node cannot tell, it counts as a subscription.
  private func subscribesInNamespace(_ path: String, _ request: HTTPRequest) -> Bool {
    guard path.contains("/sys/events/subscribe/") else { return false }
    return (try? node.route(of: path, header: request.namespace)).map { $0.engine == "system" } ?? true
  }

  private func redirect(_ request: HTTPRequest) -> HTTPResponse {
    forwarder.awaitLeaderContact()
    guard let address = node.composition.cluster?.status.leader?.apiAddress, !address.isEmpty else {
      return .leaderNotFound
    }
    let query = request.query.isEmpty ? "" : "?" + request.query
    return HTTPResponse(
      status: 307,
      headers: [("Cache-Control", "no-store"), ("Location", address.withoutTrailingSlash + request.path + query)])
  }

  package func failure(_ failure: HTTPFailure, listener: Int) -> HTTPResponse {
    gateway.failure(failure, listener: listener)
  }

  package func reserveBody(
    of head: HTTPRequest, length: Int?, wake: @escaping @Sendable () -> Void
  ) -> (any HTTPBodyReservation)? { gateway.reserveBody(of: head, length: length, wake: wake) }

  /// A standby may serve no reads, or may not have the token or its policy yet.
  package func spoolFolder(for head: HTTPRequest) -> SpoolFolder? {
    gateway.spoolFolder(for: head) { gateway.permits($0) || node.standby != nil && forwarder.leaderPermits($0) }
  }
}

extension HTTPResponse {
  /// An error in the form of the API.
  package static func error(_ status: Int, _ message: String) -> HTTPResponse {
    guard case .bytes(let bytes) = WireResponse.errors(status, [message]).body else {
      return HTTPResponse(status: status)
    }
    return HTTPResponse(
      status: status, headers: [("Cache-Control", "no-store"), ("Content-Type", "application/json")],
      body: .bytes(bytes))
  }

  package static var leaderNotFound: HTTPResponse {
    .error(500, "local node not active but active cluster node not found")
  }
}
