internal import EngineAPI
internal import IdentityTokens
internal import JSONText
internal import Primitives

extension IdentityEngine {
  static let oidcClientRoutes: [Route<IdentityEngine>] = [
    Route("oidc/client/", summary: "All clients", [.list: { engine, _ in try engine.listClients() }]),
    Route(
      "oidc/client/{name}", fields: [.name("The name of the client.")] + OIDCClient.fields,
      summary: "An application that uses this server as its OpenID provider",
      [
        .read: { engine, call in
          guard let client = try engine.oidc.read(OIDCClient.self, call.capture("name")) else { return .none }
          return .data(client.responseWithSecret)
        }, .update: { try $0.writeClient($1) }, .delete: { try $0.deleteClient($1) },
      ]),
  ]

  private func listClients() throws -> Reply {
    let clients = try oidc.all(OIDCClient.self)
    return .keys(clients.map(\.name), info: JSONObject(clients.map { ($0.name, .object($0.value.responseFields)) }))
  }

  private func writeClient(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    return try oidc.change { changes in
      var client: OIDCClient = try oidc.updated(by: call)
      let existing = try oidc.read(OIDCClient.self, name)
      // Those that are stored stay valid, so that such a client can still be changed.
      if let uri = client.redirectURIs.first(where: {
        existing?.redirectURIs.contains($0) != true && !RedirectURI.isValid($0)
      }) {
        throw EngineError.invalid("the redirect URI \"\(uri)\" must be absolute, without a fragment, and no script")
          .concerning("redirect_uris")
      }
      if let existing {
        guard client.key == existing.key else { throw EngineError.invalid("key modification is not allowed") }
        guard client.kind == existing.kind else { throw EngineError.invalid("client_type modification is not allowed") }
      } else {
        client.generateCredentials(oidc.random)
      }
      for assignment in client.assignments where try oidc.read(OIDCAssignment.self, assignment) == nil {
        throw EngineError.invalid("assignment \"\(assignment)\" does not exist")
      }
      guard let key = try oidc.read(NamedKey.self, client.key) else {
        throw EngineError.invalid("key \"\(client.key)\" does not exist")
      }
      guard client.idTokenTTL <= key.rules.verificationTTL else {
        throw EngineError.invalid(
          "a client's id_token_ttl cannot be greater than the verification_ttl of the key it references")
      }
      _ = try oidc.currentRing(client.key, key, now: call.now, &changes)
      changes.put(name, client)
      changes.put(clientID: client.clientID, of: name)
      return .none
    }
  }

  private func deleteClient(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    return try oidc.change { changes in
      guard let client = try oidc.read(OIDCClient.self, name) else { return .none }
      changes.delete(OIDCClient.self, name)
      changes.delete(clientID: client.clientID)
      return .none
    }
  }
}
