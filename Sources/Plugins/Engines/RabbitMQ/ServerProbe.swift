internal import EngineAPI
internal import ManagedAccounts
internal import Primitives

extension RabbitMQMount: ProbedEngine {
  func probe(_ system: String, now: Timestamp) throws -> ProbeResult {
    guard try connection.exists() else { return .unused }
    do { try api().verify() } catch let error as AccountError { return .fails(error.message) }
    return .works
  }

  func system(ofRole name: String) throws -> String? { try roles[name].exists() ? ProbeRequests.onlySystem : nil }
}
