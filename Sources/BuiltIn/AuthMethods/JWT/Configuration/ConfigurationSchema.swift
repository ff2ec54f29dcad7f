internal import EngineAPI
internal import JOSE
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import TokenIssuers

extension JWTConfiguration {
  static let secretField: Field<String> = .string(
    "oidc_client_secret",
    """
    Client secret at the provider. A write with only this field replaces the secret and keeps all other \
    settings. Coffer tries `client_secret_basic` and `client_secret_post`, and remembers which works.
    """,
    secret: true)
  static let namespaceField: Field<Bool> = .bool(
    "namespace_in_state", "Move the parameter namespace of a redirect_uri into the state, so the URL needs no query.")
  private static let noEffect: String = "Accepted for compatibility. It has no effect."

  static let schema: RecordSchema<JWTConfiguration> = RecordSchema("the configuration") { config in
    declareKeySource(config)
    declareClient(config)
    config.field(
      \.algorithmNames, "jwt_supported_algs", "The signature algorithms to accept. By default all that fit the keys."
    ).withoutEmptyItems().essential().adjusted { names in
      guard let name = names.first(where: { JWSAlgorithm(rawValue: $0) == nil }) else { return names }
      throw EngineError.invalid("invalid jwt_supported_algs: unsupported signing algorithm \"\(name)\"")
    }
    declareResponse(config)
    config.field(\.defaultRole, "default_role", "The role of logins that name none.").adjusted { $0.lowercased() }
    config.field(
      \.boundIssuer, "bound_issuer",
      "The issuer (iss) that tokens must have. With oidc_discovery_url, that URL by default."
    ).freeText().essential()
    config.field(\.hasNamespaceInState, namespaceField)
    config.field(\.ignoredCertificateExtensions, "unsupported_critical_cert_extensions", noEffect)
  }

  private static func declareKeySource(_ config: SchemaBuilder<JWTConfiguration>) {
    config.field(\.publicKeys, "jwt_validation_pubkeys", "Public keys or certificates in PEM that verify tokens.")
      .withoutEmptyItems()
    config.field(\.keySet.url, "jwks_url", "URL of the JSON Web Key Set that verifies tokens.").freeText()
    config.field(
      \.keySet.authorities, "jwks_ca_pem", "CA certificates in PEM for the server of jwks_url. The system's by default."
    ).freeText().essential()
    let pairs: Field<JSONValue> = .any(
      "jwks_pairs", "Several key sets: a list of objects with jwks_url and jwks_ca_pem. A key of any of them is enough."
    )
    config.field(\.keySets, pairs.holdingFields, parse: KeySetPair.list)
    config.field(
      \.provider.url, "oidc_discovery_url",
      "Issuer URL of an OpenID provider, without /.well-known. Its keys verify tokens."
    ).freeText()
    config.field(
      \.provider.authorities, "oidc_discovery_ca_pem",
      "CA certificates in PEM for the provider's server. The system's by default."
    ).freeText().essential()
    config.rule { config, _ in try config.checkKeySource() }
    let cure = "remove it, and give the CA certificate to the source of keys that you use"
    config.contradiction("jwks_ca_pem", "without jwks_url", cure: cure) {
      !$0.keySet.authorities.isEmpty && $0.keySet.url.isEmpty
    }
    config.contradiction("oidc_discovery_ca_pem", "without oidc_discovery_url", cure: cure) {
      !$0.provider.authorities.isEmpty && $0.provider.url.isEmpty
    }
  }

  private static func declareClient(_ config: SchemaBuilder<JWTConfiguration>) {
    config.field(
      \.clientID, "oidc_client_id",
      "Client ID at the provider, for logins in the browser. An empty one removes the client.")
    config.field(\.clientSecret, secretField)
    let settings: Field<JSONObject> = .objectOrText(
      "provider_config",
      """
      For providers with their own form of groups: provider is azure, ibmisam or secureauth. With azure, groups \
      that the token omits come from Microsoft Graph, which finds the user by `oid`, or else by \
      `_claim_sources`. With `fetch_groups`, Graph's groups replace the token's at every login that has an \
      access token.
      """)
    // Records from a Vault can name other providers. Their settings contain keys, which a read would show.
    config.field(\.providerSettings, settings).stored(encode: JSONValue.object) { json in
      json["provider"]?.stringValue.flatMap(ProviderDialect.init) == nil ? JSONObject() : json.objectValue
    }
    config.rule { config, _ in try config.checkClient() }
  }

  private static func declareResponse(_ config: SchemaBuilder<JWTConfiguration>) {
    config.field(
      \.responseTypes, "oidc_response_types", "What the provider returns: code or id_token. code by default."
    )
    .withoutEmptyItems().adjusted { types in
      if types.allSatisfy({ $0 == "code" || $0 == "id_token" }) { return types }
      throw EngineError.invalid(
        "invalid response_types [\(types.joined(separator: " "))]. 'code' and 'id_token' are allowed")
    }
    config.field(
      \.responseMode, "oidc_response_mode",
      """
      How the provider returns the user: query or form_post. query by default. For `form_post`, register \
      `/v1/auth/MOUNT/oidc/callback` of this server at the provider.
      """
    ).unknownChoice { "invalid response_mode: \"\($0)\"" }
    config.rule { config, _ in
      // A token in a URL ends up in logs and in the browser's history.
      if config.responseTypes.contains("id_token"), config.responseMode != .formPost {
        throw EngineError.invalid("query response_mode may not be used with an id_token response_type")
      }
    }
  }
}

extension Field where Value == JSONObject {
  /// An object, or a text that contains one, as people type it on the command line: `bound_claims='{"a":"b"}'`.
  static func objectOrText(_ name: String, _ help: String) -> Field {
    Field(name, kind: .object, help: help) { (raw) throws(FieldMismatch) in
      if raw.isNull || raw.arrayValue?.isEmpty == true { return JSONObject() }
      if let object = raw.objectValue { return object }
      if let text = raw.stringValue, let object = (try? JSONParser.parse(text))?.objectValue { return object }
      throw FieldMismatch("'' expected a map, got '\(Coercion.name(raw))'")
    }
  }
}
