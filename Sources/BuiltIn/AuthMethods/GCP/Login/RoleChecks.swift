internal import EngineAPI
internal import Primitives

/// Compares an identity with the restrictions of a role.
extension GCPMethod {
  /// Asks Google Cloud only where a restriction needs it, and adds to the identity what it learns.
  /// - Throws: why the role does not admit the identity.
  func check(_ identity: inout CloudIdentity, _ role: GCPRole, named name: String) throws {
    try checkAccount(&identity, role, named: name)
    guard role.kind == .gce else {
      guard role.admits(project: identity.account?.project) else {
        throw role.refusal(of: identity.name, named: name)
      }
      return
    }
    guard let machine = identity.machine else {
      throw EngineError.invalid("role \"\(name)\" only admits machines")
    }
    guard role.admits(project: machine.project) else {
      throw EngineError.invalid("the project \(machine.project) is not in bound_projects of role \"\(name)\"")
    }
    if let reason = role.machines.violation(zone: machine.zone, region: machine.region) {
      throw EngineError.invalid(reason)
    }
    if role.machines.needsCloud, let reason = try cloudAccount().violation(by: machine, of: role.machines) {
      throw EngineError.invalid(reason)
    }
  }

  private func checkAccount(_ identity: inout CloudIdentity, _ role: GCPRole, named name: String) throws {
    if role.admitsAllAccounts || role.kind == .gce && role.accounts.isEmpty { return }
    if let account = identity.account {
      if role.accounts.contains(account.email) { return }
      if identity.accountID == nil, role.namesAccountIDs {
        identity.accountID = try cloudAccount().details(of: account).id
      }
    }
    guard let id = identity.accountID, role.accounts.contains(id) else {
      throw role.refusal(of: identity.name, named: name)
    }
  }
}

extension GCPRole {
  /// Whether an account can be one of this role, as far as its name shows.
  func canAdmit(_ account: ServiceAccountName) -> Bool {
    admits(project: account.project) && (admitsAllAccounts || accounts.contains(account.email) || namesAccountIDs)
  }

  func refusal(of account: String, named name: String) -> EngineError {
    .invalid("service account \(account) is not authorized for role \"\(name)\"")
  }
}
