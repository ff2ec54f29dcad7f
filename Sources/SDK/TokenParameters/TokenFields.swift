package import EngineAPI
internal import JSONText
package import Primitives

/// The fields of `TokenParameters.schema` that routes also read one by one.
package enum TokenFields {
  package static let policies = Field.commaStrings("token_policies", "The policies of the tokens.")
  package static let ttl = Field.duration("token_ttl", "The initial TTL of tokens. 0 means the mount's default TTL.")
  package static let maxTTL = Field.duration(
    "token_max_ttl", "The maximum TTL of tokens, including renewals. 0 means the mount's maximum TTL.")
  package static let period = Field.duration(
    "token_period",
    "If set, tokens are periodic: each renewal sets their TTL to this period, but to `token_max_ttl` at most.")
  package static let numberOfUses = Field.int(
    "token_num_uses", "The number of requests a token can be used for. 0 means no limit.")
  package static let boundCIDRs = Field.commaStrings(
    "token_bound_cidrs", "The addresses and CIDR blocks of the clients that can log in and use the tokens.")
  package static let kind = Field.string(
    "token_type",
    """
    The type of the tokens: service, batch, or default, which means the mount's setting. A batch token lasts one \
    period at most, and cannot count uses.
    """
  ).offering(["default", "service", "batch"])

  package static let legacyPolicies: Field<[String]> = legacy(policies)
  package static let legacyTTL: Field<TimeSpan> = legacy(ttl)
  package static let legacyPeriod: Field<TimeSpan> = legacy(period)

  /// The same field without the prefix `token_`.
  static func legacy<Value>(_ field: Field<Value>) -> Field<Value> {
    field.underOlderName(String(field.name.dropFirst("token_".utf8.count)))
  }
}

extension TokenParameters {
  static func kind(_ text: String, adjusting: Bool) throws(EngineError) -> Kind {
    if adjusting, let kind = adjusted(text) { return kind }
    switch text {
    case "", "default": return .default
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
