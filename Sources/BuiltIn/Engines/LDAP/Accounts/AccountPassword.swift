internal import DirectoryAccess
internal import EngineAPI
internal import LDAPClient
internal import Primitives
internal import Rotations
internal import SecretMemory

/// The steps of a password rotation for an LDAP account that belongs to a static role or a library set.
struct AccountPassword: RotationTarget {
  let mount: LDAPMount
  let session: any DirectorySession
  let configuration: LDAPMountConfiguration
  let account: ManagedAccount
  let entry: String
  let endsCheckOut: Bool
  var password: SecretBytes
  var isUnavailable: Bool = false

  func record(_ stage: Rotation.Stage) throws {
    try mount.update(account.id) { stored, _ in
      stored.newPassword = password
      stored.identity = account.identity
    }
  }

  mutating func apply() throws -> ChangeResult {
    guard let own = configuration.directory.account else { throw LDAPMount.notConfigured }
    isUnavailable = true
    do throws(LDAPError) { try mount.bindAccount.bind(session, as: own) } catch {
      return .unavailable(error.description)
    }
    let result = session.setPassword(
      password, of: entry, try configuration.passwordSchema(), isPhrase: configuration.credentialType == .phrase)
    isUnavailable = ![.accepted, .refused(result.reason)].contains(result)
    return result
  }

  func verify(_ value: Rotation.Value) -> Verification {
    guard let password = value == .new ? password : account.password else { return .impossible }
    return session.verify(DirectoryAccount(name: entry, password: password))
  }

  mutating func chooseAgain() throws { password = try mount.newPassword(configuration) }

  func publish(unverifiedReason: String?) throws {
    let now = mount.context.clock.now()
    let due = try mount.update(account.id) { stored, transaction in
      stored.newPassword = password
      stored.rotated(at: now)
      if endsCheckOut { stored.checkOut = nil }
      try mount.report(of: account).set(
        [.rotation: nil, .outdated: nil, .refused: nil, .inconclusive: nil, .unverified: unverifiedReason],
        in: &transaction)
    }
    mount.restored.settle(account.id)
    mount.schedule(account.id, at: due)
  }

  func forget() throws {
    try mount.update(account.id) { stored, transaction in
      stored.newPassword = nil
      try mount.report(of: account).set([.rotation: nil], in: &transaction)
    }
  }
}
