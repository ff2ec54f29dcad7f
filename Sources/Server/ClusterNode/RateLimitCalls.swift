internal import ClusterTransport
internal import Consensus
package import Kernel
internal import Primitives
internal import RaftStore

/// The leader has the only counters of rate limits that decide, so standbys ask it about the requests that they serve.
///
/// A call has its kind (1 byte), the length of the quota's name (4), the name, and the client's address. The reply has
/// the limit, the remaining requests and the time until the reset (8 each), or is empty if the request may not pass.
extension ClusterNode {
  private static let rateLimitCall: UInt8 = 1

  package func admitOnLeader(quota: String, client: String) -> RateLimit.Decision? {
    guard let leader = store.clusterStatus?.leader else { return nil }
    var body: [UInt8] = [Self.rateLimitCall]
    body.appendField(UInt32(clamping: quota.utf8.count))
    body += quota.utf8
    body += client.utf8
    return connected?.network.call(leader, body)?.withUnsafeBytes { reply in
      guard let limit = reply.field(UInt64.self, at: 0),
        let remaining = reply.field(UInt64.self, at: 8), let wait = reply.field(UInt64.self, at: 16)
      else { return nil }
      return RateLimit.Decision(isAllowed: true, limit: limit, remaining: remaining, wait: wait)
    }
  }

  func respondToRateLimitCall(_ body: [UInt8]) -> [UInt8] {
    let decision: RateLimit.Decision? = body.withUnsafeBytes { body in
      guard body.first == Self.rateLimitCall, let length = body.field(UInt32.self, at: 1),
        let name = body.bytes(at: 5, count: Int(length)), isLeading
      else { return nil }
      return node?.state?.quotas.count(
        quota: String(decoding: name, as: UTF8.self),
        client: String(decoding: body.dropFirst(5 + name.count), as: UTF8.self), now: WallClock.monotonicNanoseconds())
    }
    guard let decision, decision.isAllowed else { return [] }
    return [decision.limit, decision.remaining, decision.wait].reduce(into: []) { $0.appendField($1) }
  }
}
