internal import EngineAPI
internal import IdentityTokens
internal import JSONText
internal import Primitives

/// The settings for a kind of identity token: its claims, its lifetime and the key that signs it.
struct OIDCRole: OIDCRecord {
  static let folder = "role/"

  var key: String = ""
  var clientID: String = ""
  var template = ""
  var ttl = TimeSpan.hours(24)

  static let schema: RecordSchema<OIDCRole> = RecordSchema("a role for identity tokens") { role in
    role.field(\.key, "key", "The key that signs the role's tokens.")
      .ignoredIfEmpty().required("the key parameter is required").essential()
    role.field(\.template, "template", "A JSON template with additional claims, as plain text or in base64.")
      .adjusted(OIDCTemplate.checked).essential()
    role.field(\.clientID, "client_id", "The audience of the tokens. Generated if not set.")
      .ignoredIfEmpty().essential()
    role.field(\.ttl, "ttl", "How long tokens are valid.").essential()
  }
}

extension IdentityEngine {
  static let oidcRoleRoutes: [Route<IdentityEngine>] = [
    Route(
      "oidc/role/", summary: "The names of all roles",
      [.list: { engine, _ in .keys(try engine.oidc.names(OIDCRole.self)) }]),
    Route(
      "oidc/role/{name}", fields: [.name("The name of the role.")] + OIDCRole.fields,
      summary: "The settings for a kind of identity token",
      [
        .read: { try $0.oidc.response(OIDCRole.self, $1) }, .update: { try $0.writeRole($1) },
        .delete: { engine, call in
          try engine.oidc.change { $0.delete(OIDCRole.self, call.capture("name")) }
          return .none
        },
      ]),
  ]

  private static let clientIDCharacters = 26

  private func writeRole(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    return try oidc.change { changes in
      var role: OIDCRole = try oidc.updated(by: call)
      if role.clientID.isEmpty { role.clientID = oidc.random.base62(Self.clientIDCharacters) }
      guard let key = try oidc.read(NamedKey.self, role.key) else {
        throw EngineError.invalid("cannot find key \"\(role.key)\"")
      }
      guard role.ttl <= key.rules.verificationTTL else {
        throw EngineError.invalid(
          "a role's token ttl cannot be longer than the verification_ttl of the key it references")
      }
      _ = try oidc.currentRing(role.key, key, now: call.now, &changes)
      changes.put(name, role)
      return .none
    }
  }
}

/// Validates claim templates in requests.
enum OIDCTemplate {
  /// Claims that the server sets itself. Templates must not contain them.
  static let reserved = [
    "iat", "aud", "exp", "iss", "sub", "namespace", "nonce", "auth_time", "at_hash", "c_hash",
  ]

  /// Validates a template and returns its text, decoded if it is in base64.
  static func checked(_ text: String) throws(EngineError) -> String {
    var text = text
    if let bytes = try? Base64.decode(text), let decoded = String(validating: bytes, as: UTF8.self) { text = decoded }
    let template: ClaimsTemplate
    do { template = try ClaimsTemplate(text) } catch {
      if case .json = error { throw .invalid("error parsing template JSON: \(error.reason)") }
      throw .invalid("error parsing template: \(error.reason)")
    }
    if let name = template.names.first(where: reserved.contains) {
      throw .invalid(
        "top level key \"\(name)\" not allowed. Restricted keys: \(reserved.joined(separator: ", "))")
    }
    return text
  }

  /// Parses a stored template. It was validated when it was written.
  static func stored(_ text: String) throws(EngineError) -> ClaimsTemplate {
    do { return try ClaimsTemplate(text) } catch { throw EngineError(status: 500, messages: ["internal error"]) }
  }
}
