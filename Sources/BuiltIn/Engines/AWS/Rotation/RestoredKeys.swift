internal import EngineAPI
internal import ManagedAccounts
internal import Primitives
internal import Rotations

/// Tries the engine's own access key and those of the static roles after a restore, and daily.
extension AWSMount: StoredCredentials {
  var canLockAccounts: Bool { false }

  func credentialNames() throws -> [String] { try staticRoles.names() + [Self.rootName] }

  func report(ofCredential name: String) throws -> RotationReport? {
    let exists =
      name == Self.rootName ? try rootConfiguration.get()?.accessKeyID.isEmpty == false : try staticRoles[name].exists()
    return exists ? report(of: name) : nil
  }

  func tryCredential(_ name: String) throws -> Verification {
    let key = try staticRoles[name].get().map { QueryService.AccessKey(id: $0.keyID, secret: $0.secret) }
    let verification = try service(.users, signingWith: key).verifyKey()
    if case .untried(let reason) = verification { throw AccountError(reason, isUnavailable: true) }
    guard verification.isWrong else { return verification }
    // Nothing can confirm a refusal of the engine's own key. So that is tried until a person has replaced it.
    let own = key == nil ? verification : try service(.users).verifyKey()
    guard own == .works else { throw UnconfirmedRefusal(ownLoginError: own.reason) }
    return verification
  }

  func replaceCredential(_ name: String) throws {
    guard var role = try staticRoles[name].get() else { return }
    role.due = context.clock.now()
    try staticRoles[name].put(role)
    schedule(name, role.due)
  }
}
