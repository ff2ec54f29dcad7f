internal import EngineAPI
internal import ManagedAccounts
internal import Primitives
internal import Rotations

extension AWSMount: ProbedEngine {
  /// Calls only the services that roles need, because a network may have an endpoint for only one of them.
  func probe(_ system: String, now: Timestamp) throws -> ProbeResult {
    let types = try roles.names().compactMap { try roles[$0].get()?.type }
    let needsUsers = try types.contains(.user) || !staticRoles.names(limit: 1).isEmpty
    guard try rootConfiguration.exists(), needsUsers || !types.isEmpty else { return .unused }
    do {
      if needsUsers, case let key = try service(.users).verifyKey(), key != .works { return .fails(key.reason) }
      if types.contains(where: { $0 != .user }) { try service(.tokens).call("GetCallerIdentity", []) }
    } catch let error as AccountError { return .fails(error.message) }
    return .works
  }

  func system(ofRole name: String) throws -> String? { try roles[name].exists() ? ProbeRequests.onlySystem : nil }

  func resumeWork(now: Timestamp) { rotations.queue.withLock { $0.retryFailed(at: now) } }
}
