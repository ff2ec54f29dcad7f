internal import EngineAPI
internal import JSONText
internal import Primitives
internal import TokenParameters

/// A field of a role that has its own endpoint. A delete resets the field to its default.
struct RoleFieldEndpoint: Sendable {
  let path: String
  let fields: [FieldDescription]
  let summary: String
  let show: @Sendable (Role) -> JSONObject
  /// Returns false if the request does not contain the field.
  let write: @Sendable (inout Role, Call) throws -> Bool
  let reset: @Sendable (inout Role) -> Void
  private var warnings: [String] = []

  private init<Value>(
    _ path: String, _ field: Field<Value>, _ summary: String, show: @escaping @Sendable (Role) -> JSONValue,
    write: @escaping @Sendable (inout Role, Value) throws -> Void, reset: @escaping @Sendable (inout Role) -> Void
  ) {
    self.path = path
    fields = [field.description]
    self.summary = summary
    self.show = { [field.name: show($0)] }
    self.write = { role, call in
      guard let value = try call[field] else { return false }
      try write(&role, value)
      return true
    }
    self.reset = reset
  }

  /// A field with a legacy name. If a request writes it by the legacy name, reads show both names.
  private init<Value>(
    _ path: String, _ field: Field<Value>, old: Field<Value>, _ oldName: TokenParameters.LegacyFieldNames,
    _ summary: String,
    show: @escaping @Sendable (Role) -> JSONValue, write: @escaping @Sendable (inout Role, Value) -> Void,
    reset: @escaping @Sendable (inout Role) -> Void
  ) {
    self.path = path
    fields = [field.description, old.description]
    self.summary = summary
    self.show = { role in
      var object: JSONObject = [field.name: show(role)]
      if let value = role.token.responseFields[old.name] { object[old.name] = value }
      return object
    }
    self.write = { role, call in
      guard let value = try role.token.value(call, field, old, oldName, oldName) else { return false }
      write(&role, value)
      return true
    }
    self.reset = { role in
      role.token.legacyNames.remove(oldName)
      reset(&role)
    }
  }

  static let all: [RoleFieldEndpoint] = [
    RoleFieldEndpoint(
      "policies", TokenFields.policies, old: TokenFields.legacyPolicies, .policies, "The policies of the tokens",
      show: { .strings($0.token.policies) }, write: { $0.token.policies = TokenParameters.sanitized($1) },
      reset: { $0.token.policies = [] }),
    RoleFieldEndpoint(
      "secret-id-num-uses", AppRoleFields.secretIDUses, "The number of logins that a SecretID can be used for",
      show: { .int($0.secretIDUses) }, write: { $0.secretIDUses = try AppRoleMethod.validatedUses($1) },
      reset: { $0.secretIDUses = 0 }),
    RoleFieldEndpoint(
      "secret-id-ttl", AppRoleFields.secretIDTTL, "The TTL of SecretIDs",
      show: { .int($0.secretIDTTL.seconds) }, write: { $0.secretIDTTL = $1 }, reset: { $0.secretIDTTL = .zero }),
    RoleFieldEndpoint(
      "token-num-uses", TokenFields.numberOfUses, "The number of requests a token can be used for",
      show: { .int($0.token.numberOfUses) }, write: { $0.token.numberOfUses = $1 },
      reset: { $0.token.numberOfUses = 0 }),
    RoleFieldEndpoint(
      "token-ttl", TokenFields.ttl, "The initial TTL of tokens",
      show: { .int($0.token.ttl.seconds) }, write: { $0.token.ttl = $1 }, reset: { $0.token.ttl = .zero }),
    RoleFieldEndpoint(
      "token-max-ttl", TokenFields.maxTTL, "The maximum TTL of tokens, including renewals",
      show: { .int($0.token.maxTTL.seconds) }, write: { $0.token.maxTTL = $1 }, reset: { $0.token.maxTTL = .zero }),
    RoleFieldEndpoint(
      "period", TokenFields.period, old: TokenFields.legacyPeriod, .period, "The period of periodic tokens",
      show: { .int($0.token.period.seconds) }, write: { $0.token.period = $1 }, reset: { $0.token.period = .zero }),
    RoleFieldEndpoint(
      "bind-secret-id", AppRoleFields.bindSecretID, "Whether a login needs a SecretID",
      show: { .bool($0.bindsSecretID) }, write: { $0.bindsSecretID = $1 }, reset: { $0.bindsSecretID = true }),
    RoleFieldEndpoint(
      "secret-id-bound-cidrs", AppRoleFields.secretIDBlocks, "The CIDR blocks of the clients that can log in",
      show: { CIDRBlocks.json($0.secretIDBlocks) }, write: { $0.secretIDBlocks = try blocks($1) },
      reset: { $0.secretIDBlocks = [] }),
    RoleFieldEndpoint(
      // A write sets secret_id_bound_cidrs. A read shows nothing and a delete changes nothing: a script that cleans up
      // deprecated fields must not remove a restriction.
      "bound-cidr-list", AppRoleFields.legacySecretIDBlocks, "The old name of secret-id-bound-cidrs",
      show: { _ in .null }, write: { $0.secretIDBlocks = try blocks($1) }, reset: { _ in }
    ).warning(
      "The \"bound_cidr_list\" field is deprecated and will be removed. Please use \"secret_id_bound_cidrs\" instead."
    ),
    RoleFieldEndpoint(
      "token-bound-cidrs", TokenFields.boundCIDRs, "The CIDR blocks of the clients that can use the tokens",
      show: { CIDRBlocks.json($0.token.boundCIDRs.map(\.description)) },
      write: { role, texts in
        do throws(EngineError) { role.token.boundCIDRs = try TokenParameters.blocks(texts) } catch {
          throw EngineError.invalid("failed to parse token_bound_cidrs: " + error.messages.joined())
        }
      }, reset: { $0.token.boundCIDRs = [] }),
  ]

  private static func blocks(_ texts: [String]) throws(EngineError) -> [String] {
    guard !texts.isEmpty else { throw .invalid("missing bound_cidr_list") }
    return try CIDRBlocks.validated(texts, error: EngineError.invalid)
  }

  /// Adds a warning to each response to a read.
  private func warning(_ text: String) -> RoleFieldEndpoint {
    var endpoint = self
    endpoint.warnings = [text]
    return endpoint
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
