internal import EngineAPI
internal import JSONText
internal import Primitives
internal import Tokens

/// The fields of token roles.
enum TokenRoleFields {
  static let name = Field.string("role_name", "The role's name.")
  static let allowedPolicies = Field.commaStrings(
    "allowed_policies", "The policies that tokens may have. A token has all of them if the request names none.")
  static let allowedPoliciesGlob = Field.commaStrings(
    "allowed_policies_glob", "More policies that tokens may have. * matches any characters.")
  static let disallowedPolicies = Field.commaStrings("disallowed_policies", "Policies that tokens must not have.")
  static let disallowedPoliciesGlob = Field.commaStrings(
    "disallowed_policies_glob", "More policies that tokens must not have. * matches any characters.")
  static let allowedEntityAliases = Field.commaStrings(
    "allowed_entity_aliases", "The entity aliases that requests may name. * matches any characters.")
  static let orphan = Field.bool("orphan", "Create orphans, which are not revoked together with the caller's token.")
  static let renewable = Field.bool("renewable", "Whether tokens can be renewed. True by default.")
  static let pathSuffix = Field.string("path_suffix", "A suffix of the tokens' path, to revoke them by prefix.")
  static let noDefaultPolicy = Field.bool("token_no_default_policy", "Leave the policy `default` out.")
  static let kind = Field.string(
    "token_type", "`service` or `batch`; `default-service` or `default-batch` let the request choose.")
  static let numberOfUses = Field.int(
    "token_num_uses", "The number of requests a token can be used for. 0 means no limit.")
  static let period = Field<TimeSpan>.duration(
    "token_period", "Create periodic tokens: they have no maximum TTL and must be renewed once per period.")
  static let legacyPeriod = Field<TimeSpan>.duration("period", "The old name of `token_period`.", deprecated: true)
    .olderName(of: "token_period")
  static let explicitMaxTTL = Field<TimeSpan>.duration(
    "token_explicit_max_ttl", "The maximum TTL of tokens, which renewals cannot exceed.")
  static let legacyExplicitMaxTTL = Field<TimeSpan>.duration(
    "explicit_max_ttl", "The old name of `token_explicit_max_ttl`.", deprecated: true
  ).olderName(of: "token_explicit_max_ttl")
  static let boundCIDRs = Field.commaStrings(
    "token_bound_cidrs", "The client addresses that can use the tokens, in CIDR notation.")
  static let legacyBoundCIDRs = Field.commaStrings(
    "bound_cidrs", "The old name of `token_bound_cidrs`.", deprecated: true
  ).olderName(of: "token_bound_cidrs")
  static let tokenPolicies = Field.commaStrings(
    "token_policies", "The policies for a request that names none. Tokens can have no others. This allows nothing.")
  static let ttl = Field<TimeSpan>.duration("token_ttl", "The TTL for a request that names none.")
  static let tokenMaxTTL = Field<TimeSpan>.duration(
    "token_max_ttl", "The maximum TTL of tokens. For periodic tokens it limits each period.")

  static let all: [FieldDescription] =
    [
      name.description, allowedPolicies.description, allowedPoliciesGlob.description, disallowedPolicies.description,
      disallowedPoliciesGlob.description, allowedEntityAliases.description, orphan.description, renewable.description,
      pathSuffix.description, noDefaultPolicy.description, kind.description, numberOfUses.description,
      period.description, legacyPeriod.description, explicitMaxTTL.description, legacyExplicitMaxTTL.description,
      boundCIDRs.description, legacyBoundCIDRs.description, tokenPolicies.description, ttl.description,
      tokenMaxTTL.description,
    ]

  /// Updates the role with the fields of the request. Other fields keep their values.
  /// - Returns: warnings.
  static func apply(_ call: Call, to role: inout TokenRole, maxTTL: TimeSpan) throws(EngineError) -> [String] {
    var warnings: [String] = []
    if let names = try policies(allowedPolicies, call) { role.allowedPolicies = names }
    if let names = try policies(allowedPoliciesGlob, call) { role.allowedPoliciesGlob = names }
    if let names = try policies(disallowedPolicies, call) { role.disallowedPolicies = names }
    if let names = try policies(disallowedPoliciesGlob, call) { role.disallowedPoliciesGlob = names }
    if let names = try policies(tokenPolicies, call) { role.tokenPolicies = names }
    if let span = try value(ttl, call) { role.ttl = span }
    if let span = try value(tokenMaxTTL, call) { role.maxTTL = span }
    if let names = try value(allowedEntityAliases, call) { role.allowedEntityAliases = TokenRole.lowercased(names) }
    if let orphan = try value(orphan, call) { role.orphan = orphan }
    if let renewable = try value(renewable, call) { role.renewable = renewable }
    if let noDefaultPolicy = try value(noDefaultPolicy, call) { role.noDefaultPolicy = noDefaultPolicy }
    if let suffix = try value(pathSuffix, call) {
      guard suffix.isEmpty || TokenRole.isPathSuffix(suffix) else {
        throw .invalid(
          "given role path suffix contains invalid characters; it must have three or more, of letters, digits, \"_\" "
            + "and, but not at its ends, \"-\" and single \".\"")
      }
      role.pathSuffix = suffix
    }
    if let text = try value(kind, call) {
      guard let kind = TokenRole.Kind(api: text) else { throw .invalid("invalid 'token_type' value \"\(text)\"") }
      role.kind = kind
    }
    if let uses = try value(numberOfUses, call) {
      if uses < 0 { throw .invalid("error parsing role fields: 'token_num_uses' cannot be negative") }
      role.numberOfUses = uses
    }
    try applyRenamedField(period, legacyPeriod, call, &role.period, none: .zero, &warnings)
    try applyRenamedField(explicitMaxTTL, legacyExplicitMaxTTL, call, &role.explicitMaxTTL, none: .zero, &warnings)
    try applyRenamedField(boundCIDRs, legacyBoundCIDRs, call, &role.boundCIDRs, none: [], &warnings)
    for address in role.boundCIDRs.value where AddressBlock(address) == nil {
      throw .invalid(
        "error parsing role fields: error parsing address \"\(address)\": Unable to convert \"\(address)\" to an IPv4 or "
          + "IPv6 address, or a UNIX Socket")
    }
    try role.check()
    if role.explicitMaxTTL.value > maxTTL {
      warnings.append(
        "Given explicit max TTL of \(role.explicitMaxTTL.value.seconds) is greater than system/mount allowed value of "
          + "\(maxTTL.seconds) seconds, which is what tokens will get")
    }
    return warnings
  }

  private static func policies(_ field: Field<[String]>, _ call: Call) throws(EngineError) -> [String]? {
    guard let names = try value(field, call) else { return nil }
    try PolicyNames.refuseControlCharacters(in: names)
    return TokenRole.lowercased(names)
  }

  private static func applyRenamedField<Value>(
    _ field: Field<Value>, _ old: Field<Value>, _ call: Call, _ target: inout TokenRole.Renamed<Value>, none: Value,
    _ warnings: inout [String]
  ) throws(EngineError) {
    let newValue = try value(field, call)
    let oldValue = try value(old, call)
    if let newValue {
      target.value = newValue
      target.old = none
      if oldValue != nil {
        warnings.append(
          "Both '\(field.name)' and deprecated '\(old.name)' value supplied, ignoring the deprecated value")
      }
    } else if let oldValue {
      target.value = oldValue
      target.old = oldValue
    }
  }

  private static let prefix = "Field validation failed: "

  /// Reads a field. Vault's errors for token roles lack the usual prefix.
  private static func value<Value>(_ field: Field<Value>, _ call: Call) throws(EngineError) -> Value? {
    do throws(EngineError) { return try call[field] } catch {
      throw .invalid(error.messages.map { $0.hasPrefix(prefix) ? String($0.dropFirst(prefix.count)) : $0 }.joined())
    }
  }
}
