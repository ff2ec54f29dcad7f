internal import EngineAPI
internal import JOSE
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import TokenIssuers

/// The stored configuration of a mount: where the keys come from that verify tokens, and the client of the OpenID
/// provider.
struct JWTConfiguration: Record {
  enum ResponseMode: String, Choice {
    case providerDefault = ""
    case query
    case formPost = "form_post"
  }

  var publicKeys: [String] = []
  var keySet = RemoteLocation()
  var keySets: [KeySetPair] = []
  /// The issuer's URL. Its discovery document is below it.
  var provider = RemoteLocation()
  var clientID = ""
  var clientSecret = SecretBytes(copying: [UInt8]())
  var responseMode: ResponseMode = .providerDefault
  var responseTypes: [String] = []
  var defaultRole = ""
  /// Empty for all algorithms that the key source allows.
  var algorithmNames: [String] = []
  var boundIssuer = ""
  var providerSettings = JSONObject()
  var hasNamespaceInState = true
  var ignoredCertificateExtensions: [String] = []

  var algorithms: [JWSAlgorithm] { algorithmNames.compactMap(JWSAlgorithm.init) }
  var keySetLocations: [RemoteLocation] { keySet.url.isEmpty ? keySets.map(\.location) : [keySet] }

  /// Nil for providers that follow the standard.
  var dialect: ProviderDialect? { providerSettings["provider"]?.stringValue.flatMap(ProviderDialect.init) }

  /// Whether people can log in through the browser.
  var hasClient: Bool { !clientID.isEmpty }

  func checkKeySource() throws(EngineError) {
    let sources = [!publicKeys.isEmpty, !keySet.url.isEmpty, !keySets.isEmpty, !provider.url.isEmpty]
    guard sources.count(where: { $0 }) == 1 else {
      throw .invalid(
        "exactly one of 'jwt_validation_pubkeys', 'jwks_url', 'jwks_pairs' or 'oidc_discovery_url' must be set")
    }
    for text in publicKeys { _ = try PublicKeyText.keys(in: text) }
    guard keySetLocations.allSatisfy(\.hasValidAuthorities) else { throw .invalid("error checking jwks_ca_pem") }
    guard provider.url.isEmpty || provider.hasValidAuthorities else {
      throw EngineError.invalid("error checking oidc discovery URL")
        .because("oidc_discovery_ca_pem has no valid certificate").concerning("oidc_discovery_ca_pem")
    }
  }

  func checkClient() throws(EngineError) {
    guard clientID.isEmpty == (clientSecret.count == 0) else {
      throw .invalid("both 'oidc_client_id' and 'oidc_client_secret' must be set for OIDC")
    }
    if hasClient, provider.url.isEmpty { throw .invalid("'oidc_discovery_url' must be set for OIDC") }
    if providerSettings.isEmpty { return }
    guard let name = providerSettings["provider"]?.stringValue else {
      throw .invalid("invalid provider_config: 'provider' field not found in provider_config")
    }
    if dialect == nil {
      throw .invalid("invalid provider_config: provider \"\(name)\" not found in custom providers")
    }
  }
}
