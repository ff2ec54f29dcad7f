internal import EngineAPI
internal import JOSE
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import StorageAPI
internal import TokenIssuers

/// The stored configuration of a mount: where the keys come from that verify tokens, and the client of the OpenID
/// provider.
struct Configuration: Sendable {
  static let damaged = StoreError.damaged("the configuration cannot be read: write it again or restore a snapshot")

  enum ResponseMode: String, Sendable {
    case query
    case formPost = "form_post"
  }

  var publicKeys: [String] = []
  var keySet = RemoteLocation()
  var keySets: [RemoteLocation] = []
  /// The issuer's URL. Its discovery document is below it.
  var provider = RemoteLocation()
  var clientID = ""
  var clientSecret = SecretBytes(copying: [UInt8]())
  /// Nil for the provider's default.
  var responseMode: ResponseMode?
  var responseTypes: [String] = []
  var defaultRole = ""
  /// Empty for all algorithms that the key source allows.
  var algorithms: [SignatureAlgorithm] = []
  var boundIssuer = ""
  var providerSettings = JSONObject()
  var hasNamespaceInState = true
  var ignoredCertificateExtensions: [String] = []

  init() {}

  /// Nil for providers that follow the standard.
  var dialect: ProviderDialect? { providerSettings["provider"]?.stringValue.flatMap(ProviderDialect.init) }

  /// Whether people can log in through the browser.
  var hasClient: Bool { !clientID.isEmpty }

  /// The fields without the client's secret: the response to a read.
  var responseFields: JSONObject {
    [
      "bound_issuer": .string(boundIssuer),
      "default_role": .string(defaultRole),
      "jwks_ca_pem": .string(keySet.authorities),
      "jwks_pairs": .array(
        keySets.map { ["jwks_ca_pem": .string($0.authorities), "jwks_url": .string($0.url)] }),
      "jwks_url": .string(keySet.url),
      "jwt_supported_algs": .strings(algorithms.map(\.rawValue)),
      "jwt_validation_pubkeys": .strings(publicKeys),
      "namespace_in_state": .bool(hasNamespaceInState),
      "oidc_client_id": .string(clientID),
      "oidc_discovery_ca_pem": .string(provider.authorities),
      "oidc_discovery_url": .string(provider.url),
      "oidc_response_mode": .string(responseMode?.rawValue ?? ""),
      "oidc_response_types": .strings(responseTypes),
      "provider_config": .object(providerSettings),
      "unsupported_critical_cert_extensions": .strings(ignoredCertificateExtensions),
    ]
  }

  /// The stored record: the response to a read, and the client's secret.
  var encoded: [UInt8] {
    var record = responseFields
    record[Self.secretName] = .string(clientSecret.withBytes { String(decoding: $0, as: UTF8.self) })
    return JSONText(record).bytes
  }

  private static let secretName = "oidc_client_secret"

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited).objectValue else { throw Self.damaged }
    func text(_ name: String) throws(StoreError) -> String {
      guard let text = record[name]?.stringValue else { throw Self.damaged }
      return text
    }
    func texts(_ name: String) throws(StoreError) -> [String] {
      guard let values = record[name]?.arrayValue else { throw Self.damaged }
      return values.compactMap(\.stringValue)
    }
    publicKeys = try texts("jwt_validation_pubkeys")
    keySet = RemoteLocation(url: try text("jwks_url"), authorities: try text("jwks_ca_pem"))
    keySets = (record["jwks_pairs"]?.arrayValue ?? []).map { pair in
      RemoteLocation(url: pair["jwks_url"]?.stringValue ?? "", authorities: pair["jwks_ca_pem"]?.stringValue ?? "")
    }
    provider = RemoteLocation(url: try text("oidc_discovery_url"), authorities: try text("oidc_discovery_ca_pem"))
    clientID = try text("oidc_client_id")
    clientSecret = SecretBytes(copying: Array(try text(Self.secretName).utf8))
    responseMode = ResponseMode(rawValue: try text("oidc_response_mode"))
    responseTypes = try texts("oidc_response_types")
    defaultRole = try text("default_role")
    algorithms = try texts("jwt_supported_algs").compactMap(SignatureAlgorithm.init)
    boundIssuer = try text("bound_issuer")
    providerSettings = record["provider_config"]?.objectValue ?? [:]
    // Records from a Vault can name other providers. Their settings contain keys, which a read would show.
    if dialect == nil { providerSettings = [:] }
    hasNamespaceInState = record["namespace_in_state"] != false
    ignoredCertificateExtensions = try texts("unsupported_critical_cert_extensions")
  }
}
