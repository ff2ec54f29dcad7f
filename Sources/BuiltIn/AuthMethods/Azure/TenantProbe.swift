internal import EngineAPI
internal import Primitives
internal import TokenIssuers

extension AzureMethod: ProbedEngine {
  func probe(_ system: String, now: Timestamp) throws -> ProbeResult {
    try tenant()?.keys.probe(now: now) ?? .unused
  }
}
