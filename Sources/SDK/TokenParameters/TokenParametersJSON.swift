internal import EngineAPI
package import JSONText
internal import Primitives

extension TokenParameters {
  /// The fields of the response to a read, including the legacy names that were used.
  package var responseFields: JSONObject {
    var object: JSONObject = [
      "alias_metadata": .object(
        JSONObject(aliasMetadata.sorted { $0.key < $1.key }.map { ($0.key, .string($0.value)) })),
      "token_bound_cidrs": .strings(boundCIDRs.map(\.description)),
      "token_explicit_max_ttl": .int(explicitMaxTTL.seconds),
      "token_max_ttl": .int(maxTTL.seconds),
      "token_no_default_policy": .bool(noDefaultPolicy),
      "token_num_uses": .int(numberOfUses),
      "token_period": .int(period.seconds),
      "token_policies": .strings(policies),
      "token_ttl": .int(ttl.seconds),
      "token_type": .string(kind.rawValue),
    ]
    // Clients of Vault don't expect it.
    if !checkedRoles.isEmpty { object[TokenFields.checkedRoles.name] = .strings(checkedRoles) }
    if legacyNames.contains(.policies), !policies.isEmpty { object["policies"] = .strings(policies) }
    if legacyNames.contains(.ttl), ttl > .zero { object["ttl"] = .int(ttl.seconds) }
    if legacyNames.contains(.maxTTL), maxTTL > .zero { object["max_ttl"] = .int(maxTTL.seconds) }
    if legacyNames.contains(.period), period > .zero { object["period"] = .int(period.seconds) }
    if legacyNames.contains(.numberOfUses), numberOfUses > 0 { object["num_uses"] = .int(numberOfUses) }
    if legacyNames.contains(.boundCIDRs), !boundCIDRs.isEmpty {
      object["bound_cidrs"] = .strings(boundCIDRs.map(\.description))
    }
    return object
  }

  /// The error for a stored record with a value of the wrong type.
  package struct Damaged: Error {}

  /// The stored record. It omits default values. Durations are in nanoseconds, so that they keep their precision.
  package var record: JSONObject {
    var object = JSONObject()
    func set(_ name: String, _ number: Int64) { if number != 0 { object[name] = .int(number) } }
    func set(_ name: String, _ span: TimeSpan) { set(name, span.nanoseconds) }
    if !policies.isEmpty { object["policies"] = .strings(policies) }
    set("ttl", ttl)
    set("max_ttl", maxTTL)
    set("explicit_max_ttl", explicitMaxTTL)
    set("period", period)
    set("num_uses", numberOfUses)
    if noDefaultPolicy { object["no_default_policy"] = true }
    if !boundCIDRs.isEmpty { object["bound_cidrs"] = .strings(boundCIDRs.map(\.description)) }
    if kind != .standard { object["type"] = .string(kind.rawValue) }
    if !aliasMetadata.isEmpty {
      object["alias_metadata"] = .object(JSONObject(aliasMetadata.map { ($0.key, .string($0.value)) }))
    }
    if !checkedRoles.isEmpty { object["checked_roles"] = .strings(checkedRoles) }
    set("old_names", Int64(legacyNames.rawValue))
    return object
  }

  package init(record: JSONValue?) throws(Damaged) {
    guard let object = record?.objectValue else { throw Damaged() }
    func number(_ name: String) throws(Damaged) -> Int64 {
      guard let raw = object[name] else { return 0 }
      guard let value = raw.int64Value else { throw Damaged() }
      return value
    }
    func span(_ name: String) throws(Damaged) -> TimeSpan { TimeSpan(nanoseconds: try number(name)) }
    func texts(_ name: String) throws(Damaged) -> [String] {
      guard let raw = object[name] else { return [] }
      guard let values = raw.arrayValue else { throw Damaged() }
      let texts = values.compactMap(\.stringValue)
      guard texts.count == values.count else { throw Damaged() }
      return texts
    }
    policies = try texts("policies")
    ttl = try span("ttl")
    maxTTL = try span("max_ttl")
    explicitMaxTTL = try span("explicit_max_ttl")
    period = try span("period")
    numberOfUses = try number("num_uses")
    noDefaultPolicy = object["no_default_policy"] == true
    // To skip an invalid block would lift the restriction, so the whole record counts as damaged.
    let blocks = try texts("bound_cidrs")
    boundCIDRs = blocks.compactMap { AddressBlock($0) }
    guard boundCIDRs.count == blocks.count else { throw Damaged() }
    guard let kind = Kind(rawValue: object["type"]?.stringValue ?? "default") else { throw Damaged() }
    self.kind = kind
    for member in object["alias_metadata"]?.objectValue?.members ?? [] {
      guard let text = member.value.stringValue else { throw Damaged() }
      aliasMetadata[member.name] = text
    }
    checkedRoles = try texts("checked_roles")
    legacyNames = LegacyFieldNames(rawValue: Int(truncatingIfNeeded: try number("old_names")))
  }
}
