internal import ACME
internal import EngineAPI
internal import Primitives

/// What clients of a directory get. Each role and issuer has directories of its own.
struct ACMEDirectory: Sendable {
  /// Where directories are below the mount. The first capture of each name says which one.
  static let patterns = [
    "acme/", "roles/{role}/acme/", "issuer/{issuer_ref}/acme/", "issuer/{issuer_ref}/roles/{role}/acme/",
  ]

  /// The path below the mount, such as `roles/web/acme/`. Accounts belong to it.
  let path: String
  /// The URL for clients, with a slash at the end.
  let url: String
  let role: PKIRole
  /// Nil for the role's issuer.
  let issuer: String?
}

extension PKIMount {
  /// The directory of a request.
  /// - Throws: 404 while ACME is off, or an `ACMEProblem` if the settings do not allow this directory.
  func acmeDirectory(_ call: Call) throws -> ACMEDirectory {
    let settings = try acmeSettings()
    let authorities = try authorities()
    guard settings.isEnabled, !authorities.cluster.path.isEmpty else { throw EngineError.notFound }
    let roleName = call.capture("role")
    let issuer = call.capture("issuer_ref")
    var path = "acme/"
    if !roleName.isEmpty { path = "roles/\(roleName)/" + path }
    if !issuer.isEmpty { path = "issuer/\(issuer)/" + path }

    var role = try acmeRole(roleName, settings)
    if !settings.usesRoleExtendedKeyUsage {
      role.isForServers = true
      role.isForClients = false
      role.isForCode = false
      role.isForEmail = false
      role.extendedKeyUsage = []
      role.extendedKeyUsageIDs = []
    }
    let reference = issuer.isEmpty ? role.issuer : issuer
    guard let found = authorities.findIssuer(reference) else {
      throw ACMEProblem(.malformed, "there is no issuer \(reference)")
    }
    let isAllowed = settings.allowedIssuers.contains {
      $0 == ACMESettings.any || authorities.findIssuer($0)?.id == found.id
    }
    guard isAllowed else { throw ACMEProblem(.malformed, "the settings do not allow ACME for this issuer") }
    return ACMEDirectory(
      path: path, url: authorities.cluster.path + "/" + path, role: role, issuer: issuer.isEmpty ? nil : issuer)
  }

  private func acmeRole(_ name: String, _ settings: ACMESettings) throws -> PKIRole {
    var name = name
    if name.isEmpty {
      switch settings.defaultDirectory {
      case .forbidden:
        throw ACMEProblem(.malformed, "the settings allow no directory without a role: see default_directory_policy")
      case .unrestricted:
        var role = PKIRole.anyNames
        // No challenge validates these kinds of names.
        role.allowedUserIDs = []
        role.allowedSerialNumbers = []
        return role
      case .role(let role): name = role
      }
    }
    guard let role = try roles[name].get() else { throw ACMEProblem(.malformed, "there is no role \(name)") }
    guard settings.allows(role: name) else {
      throw ACMEProblem(.malformed, "the settings do not allow ACME for this role")
    }
    guard !role.isNotStored else {
      throw ACMEProblem(.malformed, "this role does not store its certificates, which ACME needs")
    }
    return role
  }
}
