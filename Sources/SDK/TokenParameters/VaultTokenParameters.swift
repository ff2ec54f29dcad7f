package import JSONText
internal import Primitives

extension TokenParameters {
  /// The error for a stored value of the wrong type.
  package struct Damaged: Error {}

  /// Reads the settings for tokens from a role that a Vault has stored. Its durations are in nanoseconds, too. Where the
  /// newer members are empty, those without the prefix `token_` count, which old versions wrote.
  package init(vault role: JSONObject) throws(Damaged) {
    func stored(_ name: String) -> JSONValue? {
      guard let value = role[name], !value.isNull, value != 0, value.arrayValue?.isEmpty != true else { return nil }
      return value
    }
    func value(_ name: String) -> JSONValue? { stored("token_" + name) ?? stored(name) }
    func span(_ name: String) throws(Damaged) -> TimeSpan {
      guard let value = value(name) else { return .zero }
      guard let nanoseconds = value.int64Value else { throw Damaged() }
      return TimeSpan(nanoseconds: nanoseconds)
    }
    func texts(_ name: String) throws(Damaged) -> [String] {
      guard let value = value(name) else { return [] }
      guard let values = value.arrayValue, values.allSatisfy({ $0.stringValue != nil }) else { throw Damaged() }
      return values.compactMap(\.stringValue)
    }
    self.init()
    policies = try texts("policies")
    ttl = try span("ttl")
    maxTTL = try span("max_ttl")
    explicitMaxTTL = try span("explicit_max_ttl")
    period = try span("period")
    numberOfUses = value("num_uses")?.int64Value ?? 0
    noDefaultPolicy = role["token_no_default_policy"] == true
    do { boundCIDRs = try Self.blocks(try texts("bound_cidrs")) } catch { throw Damaged() }
    let kinds = [Kind.default, .service, .batch, .defaultService, .defaultBatch]
    let number = Int(clamping: role["token_type"]?.int64Value ?? 0)
    guard kinds.indices.contains(number) else { throw Damaged() }
    kind = kinds[number]
    let legacy: [(name: String, option: LegacyFieldNames)] = [
      ("policies", .policies), ("ttl", .ttl), ("max_ttl", .maxTTL), ("period", .period),
    ]
    for (name, option) in legacy where stored(name) != nil { legacyNames.insert(option) }
    for member in role["alias_metadata"]?.objectValue?.members ?? [] {
      guard let text = member.value.stringValue else { throw Damaged() }
      aliasMetadata[member.name] = text
    }
  }
}
