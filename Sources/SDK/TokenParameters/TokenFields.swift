package import EngineAPI
internal import JSONText
package import Primitives

/// The request fields that set token parameters. An auth method adds `TokenFields.all` to its own fields.
package enum TokenFields {
  package static let policies = Field.commaStrings("token_policies", "The policies of the tokens.")
  package static let ttl = Field.duration("token_ttl", "The initial TTL of tokens. 0 means the mount's default TTL.")
  package static let maxTTL = Field.duration(
    "token_max_ttl", "The maximum TTL of tokens, including renewals. 0 means the mount's maximum TTL.")
  package static let explicitMaxTTL = Field.duration(
    "token_explicit_max_ttl", "A hard maximum TTL. No renewal, period or mount setting can exceed it.")
  package static let period = Field.duration(
    "token_period", "If set, tokens are periodic: each renewal sets their TTL to this period.")
  package static let numberOfUses = Field.int(
    "token_num_uses", "The number of requests a token can be used for. 0 means no limit.")
  package static let noDefaultPolicy = Field.bool("token_no_default_policy", "Leave out the policy \"default\".")
  package static let boundCIDRs = Field.commaStrings(
    "token_bound_cidrs", "The addresses and CIDR blocks of the clients that can log in and use the tokens.")
  package static let kind = Field.string(
    "token_type", "The type of the tokens: service, batch, or default, which means the mount's setting.")
  package static let aliasMetadata = Field.keyValues(
    "alias_metadata", "Key-value pairs that become custom metadata of the entity's alias, for use in policy templates.")

  package static let all = [
    policies.description, ttl.description, maxTTL.description, explicitMaxTTL.description, period.description,
    numberOfUses.description, noDefaultPolicy.description, boundCIDRs.description, kind.description,
    aliasMetadata.description,
  ]

  package static let legacyPolicies = Field.commaStrings("policies", "Use token_policies.", deprecated: true).olderName(
    of: "token_policies")
  package static let legacyTTL = Field.duration("ttl", "Use token_ttl.", deprecated: true).olderName(of: "token_ttl")
  package static let legacyMaxTTL = Field.duration("max_ttl", "Use token_max_ttl.", deprecated: true).olderName(
    of: "token_max_ttl")
  package static let legacyPeriod = Field.duration("period", "Use token_period.", deprecated: true).olderName(
    of: "token_period")
  package static let legacyNumberOfUses = Field.int("num_uses", "Use token_num_uses.", deprecated: true).olderName(
    of: "token_num_uses")
  package static let legacyBoundCIDRs = Field.commaStrings("bound_cidrs", "Use token_bound_cidrs.", deprecated: true)
    .olderName(of: "token_bound_cidrs")

  /// The fields for the legacy names that an auth method accepts.
  package static func legacy(_ names: TokenParameters.LegacyFieldNames) -> [FieldDescription] {
    let all: [(TokenParameters.LegacyFieldNames, FieldDescription)] = [
      (.policies, legacyPolicies.description), (.ttl, legacyTTL.description), (.maxTTL, legacyMaxTTL.description),
      (.period, legacyPeriod.description), (.numberOfUses, legacyNumberOfUses.description),
      (.boundCIDRs, legacyBoundCIDRs.description),
    ]
    return all.filter { names.contains($0.0) }.map(\.1)
  }
}

extension TokenParameters {
  /// Updates the parameters with the fields of the request, then validates them together.
  ///
  /// - Parameter accepted: the legacy field names that the endpoint accepts.
  /// - Parameter adjusting: accepts `default-service` and `default-batch`, which only mounts can have, as `service` and
  ///   `batch`.
  /// - Throws: status 400 with a message about the first invalid value.
  package mutating func update(
    from call: Call, legacyNames accepted: LegacyFieldNames = [], adjustingKind adjusting: Bool = false
  ) throws(EngineError) {
    if let texts = try value(call, TokenFields.boundCIDRs, TokenFields.legacyBoundCIDRs, .boundCIDRs, accepted) {
      boundCIDRs = try Self.blocks(texts)
    }
    if let value = try call[TokenFields.explicitMaxTTL] { explicitMaxTTL = value }
    if let value = try value(call, TokenFields.maxTTL, TokenFields.legacyMaxTTL, .maxTTL, accepted) { maxTTL = value }
    if let value = try call[TokenFields.noDefaultPolicy] { noDefaultPolicy = value }
    if let value = try value(call, TokenFields.period, TokenFields.legacyPeriod, .period, accepted) { period = value }
    if let value = try value(call, TokenFields.policies, TokenFields.legacyPolicies, .policies, accepted) {
      policies = call.has(TokenFields.policies) ? value.filter { !$0.isEmpty } : Self.sanitized(value)
    }
    if let text = try call[TokenFields.kind] { kind = try Self.kind(text, adjusting: adjusting) }
    if let value = try value(call, TokenFields.ttl, TokenFields.legacyTTL, .ttl, accepted) { ttl = value }
    if let value = try value(
      call, TokenFields.numberOfUses, TokenFields.legacyNumberOfUses, .numberOfUses, accepted)
    {
      numberOfUses = value
    }
    // A write without `alias_metadata` removes the stored metadata, unlike for the other fields.
    aliasMetadata = try call[TokenFields.aliasMetadata] ?? [:]
    try check()
  }

  private static func kind(_ text: String, adjusting: Bool) throws(EngineError) -> Kind {
    if adjusting, let kind = adjusted(text) { return kind }
    switch text {
    case "", "default": return .standard
    case "service": return .service
    case "batch": return .batch
    default: throw .invalid("invalid 'token_type' value \"\(text)\"")
    }
  }

  /// The token type for `default-service` and `default-batch`, which only the settings of mounts can have. Nil for all
  /// other types.
  package static func adjusted(_ kind: String) -> Kind? {
    switch kind {
    case "default-service": .service
    case "default-batch": .batch
    default: nil
    }
  }

  /// Policy names in lower case, sorted, without duplicates and empty names. If `root` is among them, the result is
  /// only `root`.
  package static func sanitized(_ names: [String]) -> [String] {
    let plain = StringSet(names.map { $0.lowercased() }).subtracting([""])
    return plain.contains("root") ? ["root"] : plain.sorted()
  }

  /// Reads a value from its field or from its legacy field, and records in `legacyNames` which one the request used.
  ///
  /// - Parameter accepted: the legacy field names that the endpoint accepts.
  package mutating func value<Value>(
    _ call: Call, _ field: Field<Value>, _ legacyField: Field<Value>, _ legacyName: LegacyFieldNames,
    _ accepted: LegacyFieldNames
  ) throws(EngineError) -> Value? {
    let hasLegacyField = accepted.contains(legacyName) && call.has(legacyField)
    if let value = try call[field] {
      if hasLegacyField { legacyNames.insert(legacyName) } else { legacyNames.remove(legacyName) }
      return value
    }
    guard hasLegacyField else { return nil }
    legacyNames.insert(legacyName)
    return try call[legacyField]
  }

  /// Validates the parameters together.
  package func check() throws(EngineError) {
    if kind == .batch || kind == .defaultBatch {
      if period > .zero {
        throw .invalid("'token_type' cannot be 'batch' or 'default_batch' when set to generate periodic tokens")
      }
      if numberOfUses > 0 {
        throw .invalid(
          "'token_type' cannot be 'batch' or 'default_batch' when set to generate tokens with limited use count")
      }
    }
    if maxTTL > .zero, ttl > maxTTL { throw .invalid("'token_ttl' cannot be greater than 'token_max_ttl'") }
    if numberOfUses < 0 { throw .invalid("'token_num_uses' cannot be negative") }
  }

  /// Parses addresses and CIDR blocks. Throws status 400 if one is invalid.
  package static func blocks(_ texts: [String]) throws(EngineError) -> [AddressBlock] {
    var blocks: [AddressBlock] = []
    for text in texts where !text.isEmpty {
      guard let block = AddressBlock(text) else {
        throw .invalid(
          "error parsing address \"\(text)\": Unable to convert \"\(text)\" to an IPv4 or IPv6 address, or a UNIX "
            + "Socket")
      }
      blocks.append(block)
    }
    return blocks
  }
}
