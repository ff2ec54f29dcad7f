internal import EngineAPI
internal import Primitives
internal import TokenIssuers

extension GCPMethod: ProbedEngine {
  /// The keys of machines come from the service that has those of all accounts.
  func probe(_ system: String, now: Timestamp) throws -> ProbeResult {
    guard try !roles.names(limit: 1).isEmpty else { return .unused }
    let keys = try keySetOfGoogle(now: now).probe(now: now)
    return try keys == .works ? cloudAccount().probe() : keys
  }
}
