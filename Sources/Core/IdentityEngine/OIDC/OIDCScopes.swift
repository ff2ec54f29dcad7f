internal import EngineAPI
internal import IdentityTokens
internal import JSONText
internal import Primitives

/// A set of claims that clients can request by name.
struct OIDCScope: OIDCRecord {
  static let folder = "scope/"
  /// Every request must contain this scope. Its meaning is fixed.
  static let openID = "openid"

  var template = ""
  var description = ""

  static let schema: RecordSchema<OIDCScope> = RecordSchema("an OIDC scope") { scope in
    scope.field(\.template, "template", "A JSON template with the claims, as plain text or in base64.")
      .adjusted(OIDCTemplate.checked).essential()
    scope.field(\.description, "description", "A description of the scope.").essential()
  }
}

extension IdentityEngine {
  static let oidcScopeRoutes: [Route<IdentityEngine>] = [
    Route(
      "oidc/scope/", summary: "The names of all scopes",
      [.list: { engine, _ in .keys(try engine.oidc.names(OIDCScope.self)) }]),
    Route(
      "oidc/scope/{name}", fields: [.name("The name of the scope.")] + OIDCScope.fields,
      summary: "A set of claims that clients can request",
      [
        .read: { try $0.oidc.response(OIDCScope.self, $1) }, .update: { try $0.writeScope($1) },
        .delete: { try $0.deleteScope($1) },
      ]),
  ]

  private func writeScope(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    guard name != OIDCScope.openID else {
      throw EngineError.invalid("the \"\(OIDCScope.openID)\" scope name is reserved")
    }
    try oidc.change { $0.put(name, try oidc.updated(by: call) as OIDCScope) }
    return .none
  }

  private func deleteScope(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    return try oidc.change { changes in
      let providers = try oidc.all(OIDCProvider.self).filter { $0.value.scopes.contains(name) }.map(\.name)
      if !providers.isEmpty { throw Self.referenced("scope", name, by: "providers", providers) }
      changes.delete(OIDCScope.self, name)
      return .none
    }
  }
}
