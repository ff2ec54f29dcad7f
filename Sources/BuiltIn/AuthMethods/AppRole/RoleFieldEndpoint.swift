internal import EngineAPI
internal import JSONText
internal import Primitives
internal import TokenParameters

/// A field of a role that has its own endpoint. A delete resets the field to its default.
struct RoleFieldEndpoint: Sendable {
  let path: String
  let fields: [FieldDescription]
  private let summary: String
  private var show: @Sendable (AppRoleRecord) -> JSONObject
  /// Returns false if the request does not contain the field.
  private let write: @Sendable (inout AppRoleRecord, Call) throws -> Bool
  private var reset: @Sendable (inout AppRoleRecord) -> Void
  private var warnings: [String] = []

  /// - Parameters:
  ///   - legacy: if a request writes the field by this name, reads show both names.
  ///   - parse: the checks and their errors differ from those of a write to the whole role.
  private init<Value, Sent>(
    _ path: String, _ property: any WritableKeyPath<AppRoleRecord, Value> & Sendable, _ field: Field<Sent>,
    _ summary: String,
    legacy: (field: Field<Sent>, name: TokenParameters.LegacyFieldNames)? = nil,
    parse: @escaping @Sendable (Sent) throws -> Value
  ) {
    self.path = path
    self.summary = summary
    fields = [field, legacy?.field].compactMap { $0?.description }
    let names = StringSet(fields.map(\.name))
    show = { role in JSONObject(members: role.responseFields.members.filter { names.contains($0.name) }) }
    write = { role, call in
      var sent = try call[field]
      if let legacy { sent = try role.token.value(call, field, legacy.field, legacy.name, legacy.name) }
      guard let sent else { return false }
      role[keyPath: property] = try parse(sent)
      return true
    }
    reset = { role in
      if let legacy { role.token.legacyNames.remove(legacy.name) }
      role[keyPath: property] = AppRoleRecord()[keyPath: property]
    }
  }

  static let all: [RoleFieldEndpoint] = [
    Self(
      "policies", \.token.policies, TokenFields.policies, "The policies of the tokens",
      legacy: (TokenFields.legacyPolicies, .policies), parse: TokenParameters.sanitized),
    Self(
      "secret-id-num-uses", \.secretIDUses, AppRoleFields.secretIDUses,
      "The number of logins that a SecretID can be used for", parse: AppRoleMethod.validatedUses),
    Self("secret-id-ttl", \.secretIDTTL, AppRoleFields.secretIDTTL, "The TTL of SecretIDs") { $0 },
    Self("token-num-uses", \.token.numberOfUses, TokenFields.numberOfUses, "How often a token can be used") { $0 },
    Self("token-ttl", \.token.ttl, TokenFields.ttl, "The initial TTL of tokens") { $0 },
    Self("token-max-ttl", \.token.maxTTL, TokenFields.maxTTL, "The maximum TTL of tokens, including renewals") { $0 },
    Self(
      "period", \.token.period, TokenFields.period, "The period of periodic tokens",
      legacy: (TokenFields.legacyPeriod, .period)
    ) { $0 },
    Self("bind-secret-id", \.bindsSecretID, AppRoleFields.bindSecretID, "Whether a login needs a SecretID") { $0 },
    Self(
      "secret-id-bound-cidrs", \.secretIDBlocks, AppRoleFields.secretIDBlocks,
      "The CIDR blocks of the clients that can log in", parse: blocks),
    legacySecretIDBlocks, tokenBlocks,
  ]

  /// A write sets secret_id_bound_cidrs. A read shows nothing and a delete changes nothing: a script that cleans up
  /// deprecated fields must not remove a restriction.
  private static var legacySecretIDBlocks: Self {
    let field = AppRoleFields.secretIDBlocks.underOlderName("bound_cidr_list")
    var endpoint = Self(
      "bound-cidr-list", \.secretIDBlocks, field, "The old name of secret-id-bound-cidrs", parse: blocks)
    endpoint.show = { _ in [field.name: .null] }
    endpoint.reset = { _ in }
    endpoint.warnings = [
      "The \"bound_cidr_list\" field is deprecated and will be removed. Please use \"secret_id_bound_cidrs\" instead."
    ]
    return endpoint
  }

  /// Unlike the role, it shows an empty list as null.
  private static var tokenBlocks: Self {
    let field = TokenFields.boundCIDRs
    var endpoint = Self(
      "token-bound-cidrs", \.token.boundCIDRs, field, "The CIDR blocks of the clients that can use the tokens"
    ) { texts in
      do throws(EngineError) { return try TokenParameters.blocks(texts) } catch {
        throw EngineError.invalid("failed to parse token_bound_cidrs: " + error.messages.joined())
      }
    }
    endpoint.show = { [field.name: $0.token.boundCIDRs.isEmpty ? .null : $0.token.boundCIDRs.shown] }
    return endpoint
  }

  private static func blocks(_ texts: [String]) throws(EngineError) -> [String] {
    guard !texts.isEmpty else { throw .invalid("missing bound_cidr_list") }
    return try CIDRBlocks.validated(texts, error: EngineError.invalid)
  }

  /// The field name in the error for a write without the field, or nil if such a write succeeds and changes nothing.
  private var requiredField: String? {
    switch path {
    case "period": "period"
    case "bound-cidr-list", "secret-id-bound-cidrs", "token-bound-cidrs": nil
    default: fields.first?.name
    }
  }

  private var otherNames: [RoutePattern] {
    switch path {
    case "bound-cidr-list": ["role/{role_name}/secret-id-bound-cidrs"]
    case "secret-id-bound-cidrs": ["role/{role_name}/bound-cidr-list"]
    default: []
    }
  }

  /// The route of this endpoint below `role/NAME`.
  var route: Route<AppRoleMethod> {
    Route(
      RoutePattern(stringLiteral: "role/{role_name}/" + path), otherNames: otherNames,
      fields: [AppRoleFields.roleName.description] + fields, summary: summary,
      otherPaths: { _, call in ["role/" + AppRoleMethod.name(call)] },
      [
        .read: { engine, call in
          guard let role = try engine.roles[AppRoleMethod.name(call)].get() else { return .none }
          return .data(show(role), warnings: warnings)
        },
        .update: { engine, call in
          try engine.change(call) { role in
            if try !write(&role, call), let requiredField { throw EngineError.invalid("missing \(requiredField)") }
            if path == "period" { try engine.checkPeriod(role) }
            if role.token.maxTTL > .zero, role.token.ttl > role.token.maxTTL {
              throw EngineError.invalid(
                path == "token-max-ttl"
                  ? "token_max_ttl should be greater than or equal to token_ttl"
                  : "token_ttl should not be greater than token_max_ttl")
            }
          }
        },
        .delete: { engine, call in
          if try engine.roles[AppRoleMethod.name(call)].get() == nil { return .none }
          return try engine.change(call) { reset(&$0) }
        },
      ])
  }
}
