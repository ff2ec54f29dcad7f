internal import EngineAPI
internal import Primitives

extension PKIMount {
  static let acmeSettingsRoutes: [Route<PKIMount>] = [
    Route(
      "config/acme", summary: "Settings of ACME", help: "config/cluster must name this mount's URL first.",
      [.read: { engine, _ in .data(try engine.acmeSettings().responseFields) }]
    ).storing(one: \.storedACMESettings, [.update]) { engine, settings, _ in
      try engine.check(settings)
      return Reply.data(settings.responseFields).warningInHeaders(try engine.ignoredRoleSettings(with: settings))
    }
  ]

  static let acmeSettingsKey: String = "config/acme"

  private var storedACMESettings: StoredRecord<ACMESettings> {
    StoredRecord(storage, Self.acmeSettingsKey, cache: cachedACMESettings)
  }

  func acmeSettings() throws -> ACMESettings { try storedACMESettings.get() ?? ACMESettings() }

  /// Checks what the settings refer to.
  private func check(_ settings: ACMESettings) throws {
    let authorities = try authorities()
    _ = try settings.ownNameServer(context.access)
    if settings.isEnabled, authorities.cluster.path.isEmpty {
      throw EngineError.invalid("ACME feature requires local cluster 'path' field configuration to be set")
    }
    for name in settings.allowedRoles where name != ACMESettings.any {
      if let problem = try acmeProblem(ofRole: name) {
        throw EngineError.invalid("allowed_role \(name) is not a valid acme role: \(problem)")
      }
    }
    for reference in settings.allowedIssuers where reference != ACMESettings.any {
      guard authorities.findIssuer(reference) != nil else {
        throw EngineError.invalid(
          "failed validating allowed_issuers: unable to fetch issuer: \(reference): unable to find PKI issuer for "
            + "reference: \(reference)")
      }
    }
    guard case .role(let name) = settings.defaultDirectory else { return }
    if let problem = try acmeProblem(ofRole: name) {
      throw EngineError.invalid("default directory policy role \(name) is not a valid ACME role: \(problem)")
    }
    guard settings.allows(role: name) else {
      throw EngineError.invalid(
        "default directory policy role:\(name) was not specified in allowed_roles: "
          + "[\(settings.allowedRoles.joined(separator: " "))]")
    }
  }

  private func ignoredRoleSettings(with settings: ACMESettings) throws -> [String] {
    guard settings.isEnabled, !settings.usesRoleExtendedKeyUsage else { return [] }
    for name in try roles.names() where settings.allows(role: name) {
      guard let role = try roles[name].get(), !role.isNotStored, !role.isForServers else { continue }
      return [
        "server_flag=false of a role has no effect in ACME: set allow_role_ext_key_usage, or narrow allowed_roles"
      ]
    }
    return []
  }

  /// Why a role cannot be used for ACME; nil if it can.
  private func acmeProblem(ofRole name: String) throws -> String? {
    guard let role = try roles[name].get() else { return "The request message was malformed: role does not exist" }
    return !role.isNotStored
      ? nil : "The server experienced an internal error: role can not be used as NoStore is set to true"
  }
}
