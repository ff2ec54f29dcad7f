internal import EngineAPI
internal import Primitives

extension PKIMount {
  static let acmeSettingsRoutes: [Route<PKIMount>] = [
    Route(
      "config/acme", summary: "Settings of ACME", help: "config/cluster must name this mount's URL first.",
      [.read: { engine, _ in .data(try engine.acmeSettings().responseFields) }]
    ).storing(one: \.storedACMESettings, [.update]) { engine, settings, call in
      try engine.check(settings)
      try call.refuse(
        engine.contradictions(with: settings), unlessAmong: engine.contradictions(with: engine.acmeSettings()))
      return .data(settings.responseFields)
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

  private func contradictions(with settings: ACMESettings) throws -> [Contradiction] {
    try settings.isEnabled ? roles.names().flatMap { try settings.contradictions(ofRole: $0, roles[$0].get()) } : []
  }

  /// Why a role cannot be used for ACME; nil if it can.
  private func acmeProblem(ofRole name: String) throws -> String? {
    guard let role = try roles[name].get() else { return "The request message was malformed: role does not exist" }
    return !role.isNotStored
      ? nil : "The server experienced an internal error: role can not be used as NoStore is set to true"
  }
}

extension ACMESettings {
  func contradictions(ofRole name: String, _ role: PKIRole?) -> [Contradiction] {
    guard let role, isEnabled, !usesRoleExtendedKeyUsage, allows(role: name), !role.isNotStored, !role.isForServers
    else { return [] }
    return [
      Contradiction(
        "server_flag", "in ACME, which would issue certificates for servers with the role \(name)",
        cure: "in config/acme, set allow_role_ext_key_usage=true, or allowed_roles without this role", values: [])
    ]
  }
}
