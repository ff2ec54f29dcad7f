internal import EngineAPI
internal import JSONText
internal import Primitives
internal import Tokens

/// The fields of the token endpoints.
enum TokenEndpointFields {
  static let token = Field.string("token", "The token, in the request's body.", secret: true)
  static let ignoredToken = Field.string("token", "Ignored: the endpoint uses the caller's token.", secret: true)
  static let accessor = Field.string("accessor", "The token's accessor.")
  static let increment = Field<TimeSpan>.duration("increment", "The requested TTL, counted from now.")

  static let id = Field.string(
    "id", "The value of the token. Needs sudo. A value that the server generates is safer.", secret: true)
  static let policies = Field.strings(
    "policies",
    """
    The token's only policies. By default all of the caller's. Those of the caller's entity apply while it has them, \
    and others need `sudo`. Names cannot contain control characters.
    """)
  static let metadata = Field.keyValues("meta", "Key-value pairs that lookups and the audit log show.")
  static let noParent = Field.bool(
    "no_parent",
    "Create an orphan, which is not revoked together with the caller's token. Needs sudo, or a role with `orphan`.")
  static let noDefaultPolicy = Field.bool("no_default_policy", "Leave the `default` policy out.")
  static let renewable = Field.bool("renewable", "Whether the token can be renewed. True by default.")
  static let ttl = time("ttl", "The token's initial TTL. A periodic token gets at most its period.")
  static let lease = time("lease", "The old name of `ttl`.", deprecated: true).olderName(of: "ttl")
  static let explicitMaxTTL = time(
    "explicit_max_ttl", "The token's maximum TTL, which renewals cannot exceed.")
  static let period = time(
    "period", "Create a periodic token: it has no maximum TTL and must be renewed once per period. Needs sudo.")
  static let displayName = Field.string("display_name", "A name for the audit log.")
  static let numberOfUses = Field.int("num_uses", "The number of requests the token can be used for. 0 means no limit.")
  static let type = Field.string("type", "`service` or `batch`. A role with `token_type=service` refuses `batch`.")
  static let entityAlias = Field.string(
    "entity_alias", "The alias of the entity that the token belongs to. Needs a role.")

  static let creation: [FieldDescription] = [
    id.description, policies.description, metadata.description, noParent.description, noDefaultPolicy.description,
    renewable.description, ttl.description, lease.description, explicitMaxTTL.description, period.description,
    displayName.description, numberOfUses.description, type.description, entityAlias.description,
  ]

  static func request(_ call: Call, path: String, isOrphanPath: Bool) throws(EngineError) -> TokenRequest {
    var request = TokenRequest(path: path)
    request.isOrphanPath = isOrphanPath
    request.id = try call[id]
    request.policies = try call[policies] ?? []
    request.metadata = try call[metadata]
    request.noParent = try call[noParent] ?? false
    request.noDefaultPolicy = try call[noDefaultPolicy] ?? false
    request.renewable = try call[renewable] ?? true
    request.displayName = try call[displayName] ?? ""
    request.numberOfUses = try call[numberOfUses] ?? 0
    request.type = try call[type] ?? ""
    request.entityAlias = try call[entityAlias] ?? ""
    request.explicitMaxTTL = try span(explicitMaxTTL, call)
    request.period = try span(period, call)
    request.ttl = try span(ttl, call)
    if request.ttl == .zero { request.ttl = try span(lease, call) }
    return request
  }

  /// The field passes the raw value on, because these endpoints report an invalid duration with another error message.
  private static func time(_ name: String, _ help: String, deprecated: Bool = false) -> Field<JSONValue> {
    Field(name, kind: .duration, help: help, deprecated: deprecated) { (raw) throws(FieldMismatch) in raw }
  }

  private static func span(_ field: Field<JSONValue>, _ call: Call) throws(EngineError) -> TimeSpan {
    guard let raw = try call[field] else { return .zero }
    do throws(FieldMismatch) { return try Coercion.duration(raw) } catch { throw .invalid(error.reason) }
  }
}
