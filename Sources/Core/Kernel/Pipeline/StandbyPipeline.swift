internal import EngineAPI
internal import Primitives

/// Serves reads on a standby. Everything else needs the leader: requests that may change something, and refusals, which
/// the leader counts and explains.
package struct StandbyPipeline: Sendable {
  private let node: Node

  package init(node: Node) { self.node = node }

  /// Nil if the leader has to process the request.
  package func handle(_ request: InboundRequest) -> WireResponse? {
    guard request.wrapTTL == nil, let reads = node.followers.reads, reads.state.gate.enter() else { return nil }
    defer { reads.state.gate.leave() }
    // With a wrong clock, this node would refuse what the leader still serves, or accept tokens that have expired.
    if node.time.isAhead || node.time.isUnverified { return nil }
    let exchange = Exchange(node: node, state: reads.state, request: request)
    guard let response = try? exchange.read(from: reads) else { return nil }
    if let level = node.settings.requestsLevel { exchange.log(response, level) }
    if let tracer = node.composition.tracer { exchange.trace(response, tracer) }
    return response
  }
}

extension Exchange {
  /// - Returns: nil, like an error, if the leader has to process the request.
  fileprivate func read(from reads: StandbyReads) throws -> WireResponse? {
    defer { leave() }
    let refreshed = try reads.refresh()
    try resolve()
    guard isPure, !exceedsUnauthenticatedLimit else { return nil }
    // This node's own counters only bound its work for a client that the leader is going to refuse.
    let limit = countRequest()
    guard limit?.decision.isAllowed != false, let mark = try reads.begin(resolvedAt: refreshed) else { return nil }
    fields = try readFields()
    try checkNamespace()
    // A token with limited uses is an error here, because its use has to be stored.
    try identify()
    try distinguishCreate()
    try authorise()
    guard isPure else { return nil }
    let outcome = try performAndFinish()
    // The leader counts last, because it would count a request again that is passed on to it.
    guard reads.isValid(since: mark), let admission = admitOnLeader(limit) else { return nil }
    if state.audit.isEnabled {
      let record = RequestRecord(self, broker: state.audit.broker)
      try record.request(refusal: nil)
      try record.response(outcome)
    }
    noteUses(outcome)
    measure()
    var response = outcome.response(log: node.log)
    response.headers += admission.headers
    return response
  }

  /// Nil unless the request is within its limit for the whole cluster.
  private func admitOnLeader(_ limit: Quotas.Finding?) -> RateLimitResult? {
    guard var limit else { return RateLimitResult() }
    let decision = node.composition.cluster?.admitOnLeader(
      quota: limit.quota, client: request.remoteAddress)
    guard let decision else { return nil }
    limit.decision = decision
    return rateLimitResult(limit)
  }
}
