internal import Cryptography
internal import EngineAPI
internal import JOSE
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import StorageAPI
internal import TokenIssuers

extension JWTMethod {
  static let configurationRoutes: [Route<JWTMethod>] = [
    Route(
      "config", outbound: [.update], fields: ConfigurationFields.all,
      summary: "Read and write the keys and the provider that verify tokens",
      help: "A write replaces the whole configuration, unless it contains only oidc_client_secret.",
      [
        .read: { engine, _ in
          guard let configuration = try engine.configuration() else { return .none }
          return .data(configuration.settings.responseFields)
        },
        .update: { engine, call in try engine.writeConfiguration(call) },
      ])
  ]

  private func writeConfiguration(_ call: Call) throws -> Reply {
    if call.fields.names == [ConfigurationFields.clientSecret.name],
      let secret = try call[ConfigurationFields.clientSecret], !secret.isEmpty
    {
      return try replaceClientSecret(SecretBytes(copying: Array(secret.utf8)), call)
    }
    var settings = try Configuration(call)
    if !call.has(ConfigurationFields.hasNamespaceInState), let stored = try? configuration() {
      settings.hasNamespaceInState = stored.settings.hasNamespaceInState
    }
    let candidate = ActiveConfiguration(settings, index: 0, http: context.http, now: call.now)
    try candidate.check(now: call.now) { context.log("the provider's documents cannot be used", ["reason": $0]) }
    try storage.put(Self.configurationKey, settings.encoded)
    if settings.ignoredCertificateExtensions.isEmpty { return .none }
    return .warning("unsupported_critical_cert_extensions has no effect")
  }
}

extension Configuration {
  /// The configuration that a request describes. Missing fields get their defaults.
  init(_ call: Call) throws {
    self.init()
    publicKeys = try (call[ConfigurationFields.publicKeys] ?? []).filter { !$0.isEmpty }
    keySet = RemoteLocation(
      url: try call[ConfigurationFields.keySetURL] ?? "",
      authorities: try call[ConfigurationFields.keySetAuthorities] ?? "")
    keySets = try Self.keySets(try call[ConfigurationFields.keySets] ?? .null)
    provider = RemoteLocation(
      url: try call[ConfigurationFields.providerURL] ?? "",
      authorities: try call[ConfigurationFields.providerAuthorities] ?? "")
    clientID = try call[ConfigurationFields.clientID] ?? ""
    clientSecret = SecretBytes(copying: Array((try call[ConfigurationFields.clientSecret] ?? "").utf8))
    defaultRole = try call[ConfigurationFields.defaultRole]?.lowercased() ?? ""
    boundIssuer = try call[ConfigurationFields.boundIssuer] ?? ""
    providerSettings = try call[ConfigurationFields.providerSettings] ?? [:]
    hasNamespaceInState = try call[ConfigurationFields.hasNamespaceInState] ?? true
    ignoredCertificateExtensions = try call[ConfigurationFields.ignoredExtensions] ?? []
    try checkKeySource()
    try checkClient()
    for name in try call[ConfigurationFields.algorithms] ?? [] where !name.isEmpty {
      guard let algorithm = SignatureAlgorithm(rawValue: name) else {
        throw EngineError.invalid("invalid jwt_supported_algs: unsupported signing algorithm \"\(name)\"")
      }
      algorithms.append(algorithm)
    }
    try setResponse(
      mode: try call[ConfigurationFields.responseMode] ?? "",
      types: try call[ConfigurationFields.responseTypes] ?? [])
  }

  private func checkKeySource() throws(EngineError) {
    let sources = [!publicKeys.isEmpty, !keySet.url.isEmpty, !keySets.isEmpty, !provider.url.isEmpty]
    guard sources.count(where: { $0 }) == 1 else {
      throw .invalid(
        "exactly one of 'jwt_validation_pubkeys', 'jwks_url', 'jwks_pairs' or 'oidc_discovery_url' must be set")
    }
    for text in publicKeys { _ = try PublicKeyText.keys(in: text) }
    let locations = keySet.url.isEmpty ? keySets : [keySet]
    guard locations.allSatisfy(\.hasValidAuthorities) else { throw .invalid("error checking jwks_ca_pem") }
    guard provider.url.isEmpty || provider.hasValidAuthorities else {
      throw .invalid("error checking oidc discovery URL")
    }
  }

  private func checkClient() throws(EngineError) {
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

  private mutating func setResponse(mode: String, types: [String]) throws(EngineError) {
    let types = types.filter { !$0.isEmpty }
    guard types.allSatisfy({ $0 == "code" || $0 == "id_token" }) else {
      throw .invalid("invalid response_types [\(types.joined(separator: " "))]. 'code' and 'id_token' are allowed")
    }
    if !mode.isEmpty {
      guard let known = ResponseMode(rawValue: mode) else { throw .invalid("invalid response_mode: \"\(mode)\"") }
      responseMode = known
    }
    // A token in a URL ends up in logs and in the browser's history.
    if types.contains("id_token"), responseMode != .formPost {
      throw .invalid("query response_mode may not be used with an id_token response_type")
    }
    responseTypes = types
  }

  private static func keySets(_ raw: JSONValue) throws(EngineError) -> [RemoteLocation] {
    var raw = raw
    if let text = raw.stringValue, !text.isEmpty { raw = (try? JSONParser.parse(text)) ?? raw }
    if raw.isNull || raw == "" { return [] }
    let invalid = EngineError.invalid(
      "invalid jwks_pairs: jwks_pairs must be provided as a list of json objects with the fields jwks_url and "
        + "jwks_ca_pem")
    guard let values = raw.arrayValue else { throw invalid }
    var locations: [RemoteLocation] = []
    for value in values {
      guard let pair = value.objectValue, let url = pair["jwks_url"]?.stringValue, !url.isEmpty else { throw invalid }
      locations.append(RemoteLocation(url: url, authorities: pair["jwks_ca_pem"]?.stringValue ?? ""))
    }
    return locations
  }
}
