internal import DNSClient
internal import EngineAPI
internal import Primitives

private enum Fields {
  static let enabled = Field.bool("enabled", "Whether clients can use ACME. Off by default.")
  static let roles = Field.commaStrings("allowed_roles", "The roles whose directories work, or `*` for all.")
  static let issuers = Field.commaStrings("allowed_issuers", "The issuers whose directories work, or `*` for all.")
  static let directory = Field.string(
    "default_directory_policy",
    "What directories without a role issue: `forbid` for nothing (the default), `role:NAME` for what this role allows, "
      + "or `sign-verbatim` for every name that the client controls.")
  static let binding = Field.string(
    "eab_policy",
    "Whether accounts need an external account: `always-required` (the default), `new-account-required` or "
      + "`not-required`.")
  static let usage = Field.bool(
    "allow_role_ext_key_usage",
    "Take the extended key usage from the role. By default, certificates are only for servers.")
  static let nameServer = Field.string(
    "dns_resolver", "The name server for challenges, as an address with a port. By default, those of the system.")
  static let maxTTL = Field.signedDuration("max_ttl", "The longest lifetime of a certificate, 90 days by default.")
  static let permitted = Field.commaStrings(
    "challenge_permitted_ip_ranges",
    "If set, challenges only connect to these addresses. List loopback addresses here to allow them.")
  static let excluded = Field.commaStrings(
    "challenge_excluded_ip_ranges", "Challenges never connect to these addresses.")
}

extension PKIMount {
  static let acmeSettingsRoutes: [Route<PKIMount>] = [
    Route(
      "config/acme",
      fields: [
        Fields.enabled.description, Fields.roles.description, Fields.issuers.description, Fields.directory.description,
        Fields.binding.description, Fields.usage.description, Fields.nameServer.description,
        Fields.maxTTL.description, Fields.permitted.description, Fields.excluded.description,
      ],
      summary: "Settings of ACME", help: "config/cluster must name this mount's URL first.",
      [
        .read: { engine, _ in .data(try engine.acmeSettings().members) },
        .update: { engine, call in
          let settings = try engine.changeACMESettings { settings in
            try settings.change(call)
            try engine.check(settings)
          }
          return .data(settings.members)
        },
      ])
  ]

  /// Checks what the settings refer to.
  private func check(_ settings: ACMESettings) throws {
    let authorities = try authorities()
    if settings.isEnabled, authorities.clusterPath.isEmpty {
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

  /// Why a role cannot be used for ACME; nil if it can.
  private func acmeProblem(ofRole name: String) throws -> String? {
    guard let role = try roles[name].get() else { return "The request message was malformed: role does not exist" }
    return !role.isNotStored
      ? nil : "The server experienced an internal error: role can not be used as NoStore is set to true"
  }
}

extension ACMESettings {
  fileprivate mutating func change(_ call: Call) throws {
    isEnabled = try call[Fields.enabled] ?? isEnabled
    usesRoleExtendedKeyUsage = try call[Fields.usage] ?? usesRoleExtendedKeyUsage
    allowedRoles = try Self.names(Fields.roles, call) ?? allowedRoles
    allowedIssuers = try Self.names(Fields.issuers, call) ?? allowedIssuers
    permittedRanges = try Self.ranges(Fields.permitted, call) ?? permittedRanges
    excludedRanges = try Self.ranges(Fields.excluded, call) ?? excludedRanges
    if let text = try call[Fields.directory] {
      guard let directory = DefaultDirectory(text) else {
        throw EngineError.invalid(
          "invalid default_directory_policy: string \(text) not a valid Default Directory Policy")
      }
      defaultDirectory = directory
    }
    if let text = try call[Fields.binding] {
      guard let policy = BindingPolicy(rawValue: text) else {
        throw EngineError.invalid(
          "invalid eab policy name provided, valid values are 'not-required', 'new-account-required', 'always-required'"
        )
      }
      bindingPolicy = policy
    }
    if let text = try call[Fields.nameServer] {
      if !text.isEmpty { _ = try Self.address(ofNameServer: text) }
      nameServer = text
    }
    if let span = try call[Fields.maxTTL] {
      guard span > .zero else { throw EngineError.invalid("invalid max_ttl value, must be greater than 0") }
      maxTTL = span
    }
  }

  private static func names(_ field: Field<[String]>, _ call: Call) throws(EngineError) -> [String]? {
    guard let names = try call[field] else { return nil }
    guard !names.isEmpty else {
      throw .invalid(
        "\(field.name) must take a non-zero length value; specify '*' as the value to allow anything or specify "
          + "enabled=false to disable ACME entirely")
    }
    return names
  }

  private static func ranges(_ field: Field<[String]>, _ call: Call) throws(EngineError) -> [String]? {
    guard let ranges = try call[field] else { return nil }
    for range in ranges where AddressBlock(range) == nil {
      throw .invalid("invalid CIDR or IP address in \(field.name): \(range)")
    }
    return ranges
  }

  /// Parses `192.0.2.53:53` or `[2001:db8::53]:53`.
  static func address(ofNameServer text: String) throws(EngineError) -> SocketAddress {
    let prefix = "failed to parse DNS resolver address: "
    guard let colon = text.utf8.lastIndex(of: UInt8(ascii: ":")), let port = UInt16(text[colon...].dropFirst()),
      text.hasPrefix("[") || !text[..<colon].contains(":")
    else { throw .invalid(prefix + "address \(text): missing port in address") }
    let host = text[..<colon].filter { $0 != "[" && $0 != "]" }
    guard let address = SocketAddress(host: String(host), port: port) else {
      throw .invalid(prefix + "expected IPv4/IPv6 address, likely got hostname")
    }
    return address
  }
}
