package import EngineAPI
internal import JSONText
package import Primitives

extension TokenRole: Record {
  package init() { self.init(name: "") }

  package static let schema: RecordSchema<TokenRole> = RecordSchema("a token role") { role in
    role.field(
      \.allowedPolicies, "allowed_policies",
      "The policies that tokens may have. A token has all of them if the request names none."
    ).adjusted(policyNames)
    role.field(
      \.allowedPoliciesGlob, "allowed_policies_glob", "More policies that tokens may have. * matches any characters."
    ).adjusted(policyNames)
    role.field(\.disallowedPolicies, "disallowed_policies", "Policies that tokens must not have.").adjusted(policyNames)
    role.field(
      \.disallowedPoliciesGlob, "disallowed_policies_glob",
      "More policies that tokens must not have. * matches any characters."
    ).adjusted(policyNames)
    role.field(
      \.tokenPolicies, "token_policies",
      """
      The policies for a request that names none. Tokens can have no others. This allows nothing. The role's \
      lists of policies must permit them. Without such lists, the creator must hold them.
      """
    ).adjusted(policyNames).shown(.unlessDefault)
    role.field(
      \.allowedEntityAliases, "allowed_entity_aliases",
      "The entity aliases that requests may name. * matches any characters."
    ).parsed(lowercased)
    role.field(\.orphan, "orphan", "Create orphans, which are not revoked together with the caller's token.")
    role.field(\.renewable, "renewable", "Whether tokens can be renewed.")
    role.field(\.pathSuffix, "path_suffix", "A suffix of the tokens' path, to revoke them by prefix.").checked(
      "given role path suffix contains invalid characters; it must have three or more, of letters, digits, \"_\" "
        + "and, but not at its ends, \"-\" and single \".\""
    ) { $0.isEmpty || isPathSuffix($0) }
    role.field(
      \.noDefaultPolicy, "token_no_default_policy",
      "Leave the `default` policy out, even if the creator has it or a list names it."
    ).stored(as: "no_default_policy")
    role.field(
      \.kind, "token_type", "`service` or `batch`; `default-service` or `default-batch` let the request choose."
    ).parsed(kind(named:)).stored(as: "kind")
    role.field(\.numberOfUses, "token_num_uses", "The number of requests a token can be used for. 0 means no limit.")
      .atLeast(0, "error parsing role fields: 'token_num_uses' cannot be negative")
      .stored(as: "num_uses").shown(.unlessDefault)
    role.field(\.ttl, "token_ttl", "The TTL for a request that names none.").stored(as: "ttl").shown(.unlessDefault)
    role.field(\.maxTTL, "token_max_ttl", "The maximum TTL of tokens. For periodic tokens it limits each period.")
      .stored(as: "max_ttl").shown(.unlessDefault)
    period.declare(\.period, in: role, shown: .always)
    explicitMaxTTL.declare(\.explicitMaxTTL, in: role, shown: .always)
    boundCIDRs.declare(\.boundCIDRs, in: role, shown: .unlessDefault)
    role.show("name") { .string($0.name) }
    role.rule { role, _ in
      for address in role.boundCIDRs.value where AddressBlock(address) == nil {
        throw EngineError.invalid(
          "error parsing role fields: error parsing address \"\(address)\": Unable to convert \"\(address)\" to an "
            + "IPv4 or IPv6 address, or a UNIX Socket")
      }
      try role.check()
    }
  }

  private static let period: RenamedField<TimeSpan> = RenamedField(
    "period", "Create periodic tokens: they have no maximum TTL and must be renewed once per period.")
  private static let explicitMaxTTL: RenamedField<TimeSpan> = RenamedField(
    "explicit_max_ttl", "The maximum TTL of tokens, which renewals cannot exceed.")
  private static let boundCIDRs: RenamedField<[String]> = RenamedField(
    "bound_cidrs", "The client addresses that can use the tokens, in CIDR notation.")

  /// The warnings for the request that has written this role.
  package func warnings(for call: Call, mountMaxTTL: TimeSpan) throws -> [String] {
    var warnings =
      try Self.period.warnings(call) + Self.explicitMaxTTL.warnings(call) + Self.boundCIDRs.warnings(call)
    if explicitMaxTTL.value > mountMaxTTL {
      warnings.append(
        "Given explicit max TTL of \(explicitMaxTTL.value.seconds) is greater than system/mount allowed value of "
          + "\(mountMaxTTL.seconds) seconds, which is what tokens will get")
    }
    return warnings
  }

  private static func policyNames(_ names: [String]) throws -> [String] {
    try PolicyNames.refuseControlCharacters(in: names)
    return lowercased(names)
  }

  private static func kind(named name: String) throws -> Kind {
    guard let kind = Kind(api: name) else { throw EngineError.invalid("invalid 'token_type' value \"\(name)\"") }
    return kind
  }
}

/// The two fields of a `TokenRole.Renamed`. The current name is the old one with the prefix `token_`.
private struct RenamedField<Value: RequestValue & Equatable> {
  private let current: Field<Value.Sent>
  private let old: Field<Value.Sent>

  init(_ oldName: String, _ help: String) {
    current = Value.field("token_" + oldName, help)
    old = current.underOlderName(oldName)
  }

  func declare(
    _ path: WritableKeyPath<TokenRole, TokenRole.Renamed<Value>>, in role: SchemaBuilder<TokenRole>, shown: Presence
  ) {
    role.field(path.appending(path: \.value), current).stored(as: old.name).shown(shown)
    role.field(path.appending(path: \.old), old).stored(as: "old_" + old.name).shown(shown)
    role.rule { role, call in
      if try call[current] != nil {
        role[keyPath: path].old = TokenRole()[keyPath: path].old
      } else if try call[old] != nil {
        role[keyPath: path].value = role[keyPath: path].old
      }
    }
  }

  func warnings(_ call: Call) throws -> [String] {
    guard try call[current] != nil, try call[old] != nil else { return [] }
    return ["Both '\(current.name)' and deprecated '\(old.name)' value supplied, ignoring the deprecated value"]
  }
}
