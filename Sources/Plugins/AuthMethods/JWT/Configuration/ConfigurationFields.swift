internal import EngineAPI
internal import JSONText
internal import Primitives

enum ConfigurationFields {
  static let publicKeys = Field.commaStrings(
    "jwt_validation_pubkeys", "Public keys or certificates in PEM that verify tokens.")
  static let keySetURL = Field.string("jwks_url", "URL of the JSON Web Key Set that verifies tokens.").asFreeText
  static let keySetAuthorities = Field.string(
    "jwks_ca_pem", "CA certificates in PEM for the server of jwks_url. The system's by default."
  ).asFreeText
  static let keySets = Field.any(
    "jwks_pairs", "Several key sets: a list of objects with jwks_url and jwks_ca_pem. A key of any of them is enough."
  ).holdingFields
  static let providerURL = Field.string(
    "oidc_discovery_url", "Issuer URL of an OpenID provider, without /.well-known. Its keys verify tokens."
  ).asFreeText
  static let providerAuthorities = Field.string(
    "oidc_discovery_ca_pem", "CA certificates in PEM for the provider's server. The system's by default."
  ).asFreeText
  static let clientID = Field.string("oidc_client_id", "Client ID at the provider, for logins in the browser.")
  static let clientSecret = Field.string(
    "oidc_client_secret",
    "Client secret at the provider. A write with only this field replaces the secret and keeps all other settings.",
    secret: true)
  static let responseMode = Field.string(
    "oidc_response_mode", "How the provider returns the user: query or form_post. query by default.")
  static let responseTypes = Field.commaStrings(
    "oidc_response_types", "What the provider returns: code or id_token. code by default.")
  static let defaultRole = Field.string("default_role", "The role of logins that name none.")
  static let algorithms = Field.commaStrings(
    "jwt_supported_algs", "The signature algorithms to accept. By default all that fit the keys.")
  static let boundIssuer = Field.string(
    "bound_issuer", "The issuer (iss) that tokens must have. With oidc_discovery_url, that URL by default."
  ).asFreeText
  static let providerSettings = Field<JSONObject>.objectOrText(
    "provider_config", "For providers with their own form of groups: provider is azure, ibmisam or secureauth.")
  static let hasNamespaceInState = Field.bool("namespace_in_state", "Accepted for compatibility. It has no effect.")
  static let ignoredExtensions = Field.commaStrings(
    "unsupported_critical_cert_extensions", "Accepted for compatibility. It has no effect.")

  static let all = [
    publicKeys.description, keySetURL.description, keySetAuthorities.description, keySets.description,
    providerURL.description, providerAuthorities.description, clientID.description, clientSecret.description,
    responseMode.description, responseTypes.description, defaultRole.description, algorithms.description,
    boundIssuer.description, providerSettings.description, hasNamespaceInState.description,
    ignoredExtensions.description,
  ]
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
