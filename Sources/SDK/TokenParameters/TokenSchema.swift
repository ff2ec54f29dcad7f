package import EngineAPI
package import JSONText
internal import Primitives

extension TokenParameters: Record {
  package static let schema: RecordSchema<TokenParameters> = schema(legacyNames: [])

  /// The schema for one auth method to `include`.
  /// - Parameters:
  ///   - accepted: the legacy field names that it accepts.
  ///   - isRole: adds `kubernetes_check_roles`, which the server looks up at the role of the caller's login.
  ///   - adjustsKind: accepts `default-service` and `default-batch`, which only mounts can have, as `service` and
  ///     `batch`.
  package static func schema(
    legacyNames accepted: LegacyFieldNames = [], isRole: Bool = false, adjustsKind: Bool = false
  ) -> RecordSchema<TokenParameters> {
    RecordSchema("the settings for tokens") { token in
      /// Responses show a value under its legacy name, too, if the last write of it used that name.
      func withLegacyName<Value, Sent>(
        _ name: LegacyFieldNames, _ path: WritableKeyPath<TokenParameters, Value>, _ field: Field<Sent>,
        parse: @escaping (Sent) throws -> Value
      ) where Value: RecordValue & Equatable {
        let legacy = TokenFields.legacy(field)
        let declaration = token.field(path, field, parse: parse)
        declaration.stored(.unlessDefault, as: legacy.name)
        if accepted.contains(name) { declaration.olderName(legacy.name) }
        token.rule { _ = try $0.value($1, field, legacy, name, accepted) }
        token.show(legacy.name) { parameters in
          let value = parameters[keyPath: path]
          return parameters.legacyNames.contains(name) && value != Self()[keyPath: path] ? .some(value.shown) : .none
        }
      }

      withLegacyName(.boundCIDRs, \.boundCIDRs, TokenFields.boundCIDRs, parse: blocks)
      withLegacyName(.policies, \.policies, TokenFields.policies) { $0.filter { !$0.isEmpty } }
      token.rule { parameters, call in
        guard accepted.contains(.policies), call.has(TokenFields.legacyPolicies), !call.has(TokenFields.policies) else {
          return
        }
        parameters.policies = sanitized(parameters.policies)
      }
      withLegacyName(.ttl, \.ttl, TokenFields.ttl) { $0 }
      withLegacyName(.maxTTL, \.maxTTL, TokenFields.maxTTL) { $0 }
      withLegacyName(.period, \.period, TokenFields.period) { $0 }
      withLegacyName(.numberOfUses, \.numberOfUses, TokenFields.numberOfUses) { $0 }
      token.field(
        \.explicitMaxTTL, "token_explicit_max_ttl",
        "A hard maximum TTL. No renewal, period or mount setting can exceed it."
      ).stored(.unlessDefault, as: "explicit_max_ttl")
      token.field(\.noDefaultPolicy, "token_no_default_policy", "Leave out the policy \"default\".")
        .stored(.unlessDefault, as: "no_default_policy")
      token.field(\.kind, TokenFields.kind) { try kind($0, adjusting: adjustsKind) }.stored(.unlessDefault, as: "type")
      token.field(
        \.aliasMetadata, "alias_metadata",
        "Key-value pairs that become custom metadata of the entity's alias, for use in policy templates."
      ).resetIfMissing().stored(.unlessDefault)
      token.state(\.legacyNames, "old_names").stored(.unlessDefault)
      token.rule { parameters, _ in try parameters.check() }
      guard isRole else { return }
      // Clients of Vault don't expect it in responses.
      token.field(\.checkedRoles, TokenFields.checkedRoles, parse: checkedRoles(named:))
        .stored(.unlessDefault, as: "checked_roles").shown(.unlessDefault)
    }
  }
}

extension TokenParameters.LegacyFieldNames: RecordValue {
  package static func decoded(_ json: JSONValue, _ units: StoredUnits) -> Self? {
    Int.decoded(json, units).map { Self(rawValue: $0) }
  }
  package var shown: JSONValue { .int(rawValue) }
}
