internal import EngineAPI
internal import IdentityTokens
internal import JSONText
internal import Primitives

/// An OpenID provider: an issuer with its clients and scopes.
struct OIDCProvider: OIDCRecord {
  static let folder = "provider/"
  static let defaultName = "default"
  static let builtin: StringMap<OIDCProvider> = [defaultName: OIDCProvider(allowedClientIDs: [OIDCAccess.wildcard])]

  /// Scheme, host and port. Empty for the server's own address.
  var issuer = ""
  var allowedClientIDs: [String] = []
  var scopes: [String] = []

  func allows(clientID: String) -> Bool { OIDCAccess.allows(allowedClientIDs, clientID) }

  static let schema: RecordSchema<OIDCProvider> = RecordSchema("an OIDC provider") { provider in
    provider.field(
      \.issuer, "issuer", "Scheme, host and port of the issuer's URL. The default is the server's own address."
    ).adjusted(OIDCIssuer.checked).essential()
    provider.field(
      \.allowedClientIDs, "allowed_client_ids", "The ids of the clients that can use the provider. `*` allows all."
    ).distinct().stored(as: "clients")
    provider.field(\.scopes, Fields.scopes).distinct().adjusted { $0.sorted() }.stored(as: "scopes")
  }
}

private enum Fields {
  static let scopes = Field.commaStrings(
    "scopes_supported", "The scopes that clients can request in addition to `openid`.")
  static let allowedClient = Field.string("allowed_client_id", "List only providers that this client can use.")
}

extension IdentityEngine {
  static let oidcProviderRoutes: [Route<IdentityEngine>] = [
    Route(
      "oidc/provider/", fields: [Fields.allowedClient.description], summary: "All providers",
      [.list: { try $0.listProviders($1) }]),
    Route(
      "oidc/provider/{name}", fields: [.name("The name of the provider.")] + OIDCProvider.fields,
      summary: "An OpenID provider",
      [
        .read: { engine, call in
          let name = call.capture("name")
          guard let provider = try engine.oidc.read(OIDCProvider.self, name) else { return .none }
          return .data(try Self.responseData(provider, name, call))
        }, .update: { try $0.writeProvider($1) }, .delete: { try $0.deleteProvider($1) },
      ]),
  ]

  private static func responseData(_ provider: OIDCProvider, _ name: String, _ call: Call) throws -> JSONObject {
    var data = provider.responseFields
    data["issuer"] = .string(try OIDCIssuer.provider(name, provider, call))
    return data
  }

  private func listProviders(_ call: Call) throws -> Reply {
    let clientID = try call[Fields.allowedClient] ?? ""
    let providers = try oidc.all(OIDCProvider.self).filter { clientID.isEmpty || $0.value.allows(clientID: clientID) }
    let info = try providers.map { ($0.name, JSONValue.object(try Self.responseData($0.value, $0.name, call))) }
    return .keys(providers.map(\.name), info: JSONObject(info))
  }

  private func writeProvider(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    return try oidc.change { changes in
      let provider: OIDCProvider = try oidc.updated(by: call)
      // The warning depends on the order of the scopes in the request.
      let conflict = try conflict(in: call[Fields.scopes]?.distinctItems ?? provider.scopes)
      changes.put(name, provider)
      var warnings: [String] = []
      if !provider.issuer.isEmpty { warnings.append(OIDCIssuer.setWarning) }
      if let conflict {
        warnings.append(
          "Found scope templates with conflicting top-level keys: conflict \"\(conflict.claim)\" in scopes "
            + "\(conflict.scopes.map { "\"\($0)\"" }.joined(separator: ", ")). This may result in an error if the "
            + "scopes are requested in an OIDC Authentication Request.")
      }
      return warnings.isEmpty ? .none : Reply(.data(.null), warnings: warnings)
    }
  }

  /// The first claim that two scopes define.
  private func conflict(in scopes: [String]) throws -> (claim: String, scopes: [String])? {
    var owner: StringMap<String> = [:]
    for name in scopes {
      if name == OIDCScope.openID {
        throw EngineError.invalid("the \"\(name)\" scope is part of every provider and cannot be listed")
      }
      guard let scope = try oidc.read(OIDCScope.self, name) else {
        throw EngineError.invalid("scope \"\(name)\" does not exist")
      }
      for claim in try OIDCTemplate.stored(scope.template).names {
        if let other = owner[claim] { return (claim, [name, other]) }
        owner[claim] = name
      }
    }
    return nil
  }

  private func deleteProvider(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    if name == OIDCProvider.defaultName {
      throw EngineError.invalid("deletion of OIDC provider \"\(name)\" not allowed")
    }
    try oidc.change { $0.delete(OIDCProvider.self, name) }
    return .none
  }
}
