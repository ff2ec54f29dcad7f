internal import EngineAPI
internal import ManagedAccounts
internal import Primitives

extension RabbitMQMount: ProbedEngine {
  func probe(_ system: String, now: Timestamp) throws -> ProbeResult {
    guard try connection.exists() else { return .unused }
    let api = try api()
    if let objection = api.brake.objectionToCheck { return .fails(objection) }
    do throws(AccountError) { try api.verify() } catch { return .fails(api.brake.objectionToCheck ?? error.message) }
    return .works
  }

  func permitOneLogin(to system: String) throws { try api().brake.permitOneAttempt() }

  func system(ofRole name: String) throws -> String? { try roles[name].exists() ? ProbeRequests.onlySystem : nil }
}
