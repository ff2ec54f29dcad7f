internal import DirectoryAccess
internal import EngineAPI
internal import ManagedAccounts
internal import Primitives

extension LDAPMount: ProbedEngine {
  func probe(_ system: String, now: Timestamp) throws -> ProbeResult {
    guard try configuration()?.directory.account != nil else { return .unused }
    do { return try withSessionForCheck { _, _ in .works } } catch let error as AccountError {
      return .fails(try bindAccount.objectionToCheck() ?? error.message)
    } catch let error as EngineError { return .fails(error.description) }
  }

  func permitOneLogin(to system: String) throws { try bindAccount.permitOneBind() }

  var rolePrefix: String { "role/" }

  func system(ofRole name: String) throws -> String? {
    try dynamicRoles[name].exists() ? ProbeRequests.onlySystem : nil
  }

  func resumeWork(now: Timestamp) { rotations.queue.withLock { $0.retryFailed(at: now) } }
}
