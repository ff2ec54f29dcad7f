internal import EngineAPI
package import JSONText
internal import Primitives

/// A setting of OpenBao that limits what a role, policy or request allows, and that Coffer cannot enforce.
///
/// Other unknown fields only cause a warning. These would fail open, so one list serves both ways in: the API refuses
/// a write with a restricting value, and a conversion stops at a record that has one. Clients write back what they
/// have read, so the defaults are accepted.
package struct ForeignRestriction: Sendable {
  /// The mounts whose routes or records can have the field.
  package enum Scope: Sendable {
    case authMethods
    case types([String])

    package func contains(_ mount: MountEntry) -> Bool {
      switch self {
      case .authMethods: mount.mountClass == .auth
      case .types(let types): types.contains(mount.engineName) || types.contains(mount.type)
      }
    }
  }

  /// The name in the API.
  package let field: String
  package let scope: Scope
  private let kind: FieldKind
  /// The beginnings of the patterns of the routes that refuse it, unless they declare a field with this name.
  private let routes: [String]
  /// The name in OpenBao's records, or its number in protobuf. Nil if no conversion has to stop for it: it is not
  /// stored, or its record is converted to something that allows nothing.
  package let storedName: String?
  /// The values that restrict nothing, beside null and the empty text.
  private let defaults: [JSONValue]
  private let reason: String

  private init(
    _ field: String, _ kind: FieldKind, in scope: Scope, routes: [String], stored: String? = nil,
    defaults: [JSONValue], because reason: String
  ) {
    self.field = field
    self.kind = kind
    self.scope = scope
    self.routes = routes
    storedName = stored
    self.defaults = defaults
    self.reason = reason
  }

  /// True also for a value that cannot be read.
  package func restricts(_ value: JSONValue) -> Bool {
    if value.isNull || value == "" { return false }
    return kind.converted(value).map { !defaults.contains($0) } ?? true
  }

  /// Refuses the fields of a write to this route if one of them restricts.
  static func check(_ fields: JSONObject, of route: MountedEngine.BoundRoute, in mount: MountEntry) throws(EngineError)
  {
    for member in fields.members where !route.fieldNames.contains(member.name) {
      for entry in byField[member.name] ?? []
      where entry.scope.contains(mount) && entry.routes.contains(where: { route.pattern.description.hasPrefix($0) })
        && entry.restricts(member.value)
      {
        throw EngineError.invalid("\"\(entry.field)\" is not supported: \(entry.reason)").concerning(entry.field)
      }
    }
  }

  private static let byField: StringMap<[ForeignRestriction]> = all.reduce(into: [:]) { found, entry in
    found[entry.field, default: []].append(entry)
  }
}

extension ForeignRestriction {
  private static let anyRoute: [String] = [""]
  private static let policyRoutes: [String] = ["policy/", "policies/acl/"]
  private static let emptyList: JSONValue = .array([])

  package static let all: [ForeignRestriction] = logins + policies + secrets + certificates

  private static let logins: [ForeignRestriction] = [
    ForeignRestriction(
      "token_strictly_bind_ip", .bool, in: .authMethods, routes: anyRoute, stored: "token_strictly_bind_ip",
      defaults: [false], because: "tokens are bound to addresses only by token_bound_cidrs"),
    ForeignRestriction(
      "override_allowed_server_names", .strings, in: .types(["jwt", "oidc"]), routes: ["config"],
      stored: "override_allowed_server_names", defaults: [emptyList],
      because: "the provider's certificate must have the name in its URL"),
    ForeignRestriction(
      "cel_program", .any, in: .types(["jwt", "oidc"]), routes: ["role/"], defaults: [.object([:])],
      because: "roles have no programs"),
    ForeignRestriction(
      "authorization_code", .bool, in: .types(["identity"]), routes: ["oidc/client/"], stored: "authorization_code",
      defaults: [true], because: "each client can ask for codes; its assignments say for whom"),
  ]

  private static let policies: [ForeignRestriction] = [
    ForeignRestriction(
      "ttl", .duration, in: .types(["system"]), routes: policyRoutes, defaults: [0],
      because: "policies do not expire; limit the tokens that have them"),
    ForeignRestriction(
      "expiration", .string, in: .types(["system"]), routes: policyRoutes, defaults: ["0001-01-01T00:00:00Z"],
      because: "policies do not expire; limit the tokens that have them"),
    // Each number is a condition, also 0.
    ForeignRestriction(
      "cas", .int, in: .types(["system"]), routes: policyRoutes, defaults: [], because: "policies have no versions"),
    ForeignRestriction(
      "cas_required", .bool, in: .types(["system"]), routes: policyRoutes, stored: "CASRequired", defaults: [false],
      because: "policies have no versions"),
  ]

  private static let secrets: [ForeignRestriction] = [
    ForeignRestriction(
      "metadata_cas", .int, in: .types(["kv"]), routes: ["metadata/"], defaults: [],
      because: "metadata has no versions"),
    ForeignRestriction(
      "metadata_cas_required", .bool, in: .types(["kv"]), routes: ["config", "metadata/"], stored: "400",
      defaults: [false], because: "metadata has no versions"),
    ForeignRestriction(
      "associated_data", .string, in: .types(["transit"]), routes: ["datakey/"], defaults: [],
      because: "only encrypt binds a ciphertext to such data"),
    ForeignRestriction(
      "soft_deleted", .bool, in: .types(["transit"]), routes: ["keys/"], stored: "soft_deleted", defaults: [false],
      because: "a key works until it is deleted"),
  ]

  private static let certificates: [ForeignRestriction] = [
    ForeignRestriction(
      "allowed_ip_sans_cidr", .strings, in: .types(["pki"]), routes: ["roles/"], stored: "allowed_ip_sans_cidr",
      defaults: [emptyList], because: "allow_ip_sans allows all addresses or none"),
    ForeignRestriction(
      "not_after_bound", .string, in: .types(["pki"]), routes: ["roles/"], stored: "not_after_bound",
      defaults: ["permit"], because: "max_ttl limits the end of a certificate"),
    ForeignRestriction(
      "not_before_bound", .string, in: .types(["pki"]), routes: ["roles/"], stored: "not_before_bound",
      defaults: ["permit"], because: "not_before_duration sets the beginning of a certificate"),
    ForeignRestriction(
      "not_before", .string, in: .types(["pki"]), routes: anyRoute, stored: "not_before", defaults: [],
      because: "a certificate is valid from the time at which it is issued"),
    ForeignRestriction(
      "ext_key_usage", .strings, in: .types(["pki"]), routes: authorityRoutes, defaults: [emptyList],
      because: "the certificate of an authority has no extended key usages"),
    ForeignRestriction(
      "ext_key_usage_oids", .strings, in: .types(["pki"]), routes: authorityRoutes, defaults: [emptyList],
      because: "the certificate of an authority has no extended key usages"),
    ForeignRestriction(
      "issuer_ref", .string, in: .types(["ssh"]), routes: ["roles/"], defaults: ["default"],
      because: "a mount has one authority"),
  ]

  private static let authorityRoutes: [String] = [
    "root/", "issuers/generate/root/", "issuer/{issuer_ref}/sign-intermediate",
  ]
}
