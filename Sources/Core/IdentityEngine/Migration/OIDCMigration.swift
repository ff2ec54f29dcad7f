package import EngineAPI
internal import IdentityTokens
internal import JSONText
internal import Primitives
internal import SecretMemory
package import VaultRecords

extension IdentityEngine {
  /// Converts the keys, roles, clients and providers for identity tokens of a Vault. Tokens that it has signed stay
  /// valid.
  package static func migrateTokens(
    _ folder: VaultFolder, context: MountContext, into converted: ConvertedData
  ) throws {
    let oidc = OIDCStore(storage: context.storage.view("oidc/"), random: context.random, requestWork: { _ in })
    let keys = try PublicKeys(folder.folder("oidc_tokens/public_keys/"))
    try oidc.change { changes in
      // This entry's path ends with a slash.
      if let issuer = try folder.json("oidc_tokens/config/")?["issuer"]?.stringValue, !issuer.isEmpty {
        changes.put(issuer: issuer)
      }
      try folder.folder("oidc_tokens/named_keys/").forEachObject { name, record in
        changes.put(name, try NamedKey(vault: record))
        if let ring = try KeyRing(vault: record, keys, now: context.clock.now()) { try changes.put(name, ring: ring) }
        converted.count("keys for identity tokens")
      }
      try folder.folder("oidc_tokens/roles/").forEachObject { name, record in
        var role = OIDCRole(key: record["key"]?.stringValue ?? "", clientID: record["client_id"]?.stringValue ?? "")
        role.template = record["template"]?.stringValue ?? ""
        role.ttl = record["token_ttl"]?.vaultSpan ?? role.ttl
        noteQuotes(in: role.template, of: "role for identity tokens \"\(name)\"", converted)
        changes.put(name, role)
        converted.count("roles for identity tokens")
      }
      try migrateProvider(folder.folder("oidc_provider/"), &changes, converted)
    }
  }

  private static func noteQuotes(in template: String, of owner: String, _ converted: ConvertedData) {
    guard (try? ClaimsTemplate(template))?.hasQuotedPlaceholder == true else { return }
    converted.note(
      "the template of the \(owner) has a placeholder in quotes: tokens now get its value as a claim, which Vault "
        + "omitted for most users")
  }

  private static func migrateProvider(
    _ folder: VaultFolder, _ changes: inout OIDCStore.Changes, _ converted: ConvertedData
  ) throws {
    try folder.folder("client/").forEachObject { name, record in
      let client = OIDCClient(vault: record)
      changes.put(name, client)
      changes.put(clientID: client.clientID, of: name)
      converted.count("OIDC clients")
    }
    try folder.folder("provider/").forEachObject { name, record in
      var provider = OIDCProvider(allowedClientIDs: record["allowed_client_ids"]?.strings ?? [])
      provider.issuer = record["issuer"]?.stringValue ?? ""
      provider.scopes = record["scopes_supported"]?.strings ?? []
      changes.put(name, provider)
      converted.count("OIDC providers")
    }
    try folder.folder("scope/").forEachObject { name, record in
      var scope = OIDCScope()
      scope.template = record["template"]?.stringValue ?? ""
      scope.description = record["description"]?.stringValue ?? ""
      noteQuotes(in: scope.template, of: "OIDC scope \"\(name)\"", converted)
      changes.put(name, scope)
      converted.count("OIDC scopes")
    }
    try folder.folder("assignment/").forEachObject { name, record in
      changes.put(
        name,
        OIDCAssignment(entityIDs: record["entity_ids"]?.strings ?? [], groupIDs: record["group_ids"]?.strings ?? []))
      converted.count("OIDC assignments")
    }
  }
}

extension OIDCClient {
  fileprivate init(vault record: JSONObject) {
    clientID = record["client_id"]?.stringValue ?? ""
    kind = record["type"]?.int64Value == 1 ? .public : .confidential
    let text = record["client_secret"]?.stringValue ?? ""
    secret = kind == .public ? nil : SecretBytes(copying: text.utf8)
    key = record["key"]?.stringValue ?? ""
    redirectURIs = record["redirect_uris"]?.strings ?? []
    assignments = record["assignments"]?.strings ?? []
    idTokenTTL = record["id_token_ttl"]?.vaultSpan ?? idTokenTTL
    accessTokenTTL = record["access_token_ttl"]?.vaultSpan ?? accessTokenTTL
  }
}
