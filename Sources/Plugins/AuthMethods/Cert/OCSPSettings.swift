internal import EngineAPI
internal import JSONText
internal import Primitives
internal import X509

/// How a role asks OCSP responders whether a certificate was revoked.
struct OCSPSettings: Sendable {
  private static let enabled = Field.bool("ocsp_enabled", "Ask an OCSP responder whether a certificate was revoked.")
  private static let authorities = Field.string(
    "ocsp_ca_certificates", "PEM certificates that may sign OCSP responses, beside the issuer."
  ).asFreeText
  private static let servers = Field.commaStrings(
    "ocsp_servers_override", "URLs of OCSP responders to use instead of those in the certificates.")
  private static let failOpen = Field.bool(
    "ocsp_fail_open", "Accept certificates if no responder answers or knows them.")
  private static let queryAll = Field.bool(
    "ocsp_query_all_servers", "Ask all responders. Each of them must report that the certificate is good.")
  private static let maxAge = Field.duration(
    "ocsp_this_update_max_age", "Refuse responses that are older than this. 0 means no limit.")
  private static let maxRetries = Field.int(
    "ocsp_max_retries", "How often to ask a responder again that does not answer, up to 10 times. 4 by default.")

  static let fields = [
    enabled.description, authorities.description, servers.description, failOpen.description, queryAll.description,
    maxAge.description, maxRetries.description,
  ]

  private(set) var isEnabled = false
  private var authorityText = ""
  /// The certificates of the text.
  private(set) var authorities: [Certificate] = []
  /// Nil if the role never had any.
  private(set) var servers: [String]?
  private(set) var failsOpen = false
  private(set) var queriesAllServers = false
  private(set) var maxAge = TimeSpan.zero
  private(set) var maxRetries: Int64 = 4

  init() {}

  init?(record: JSONValue?) {
    guard let object = record?.objectValue, let text = object[Self.authorities.name]?.stringValue,
      let authorities = try? Certificate.all(pem: text), let maxAge = object[Self.maxAge.name]?.int64Value,
      let maxRetries = object[Self.maxRetries.name]?.int64Value
    else { return nil }
    isEnabled = object[Self.enabled.name] == true
    authorityText = text
    self.authorities = authorities
    servers = object[Self.servers.name]?.arrayValue?.compactMap(\.stringValue)
    failsOpen = object[Self.failOpen.name] == true
    queriesAllServers = object[Self.queryAll.name] == true
    self.maxAge = .seconds(maxAge)
    self.maxRetries = maxRetries
  }

  /// The stored record.
  var record: JSONObject { responseFields }

  var responseFields: JSONObject {
    [
      Self.enabled.name: .bool(isEnabled), Self.authorities.name: .string(authorityText),
      Self.servers.name: servers.map { .strings($0) } ?? .null, Self.failOpen.name: .bool(failsOpen),
      Self.queryAll.name: .bool(queriesAllServers), Self.maxAge.name: .int(maxAge.seconds),
      Self.maxRetries.name: .int(maxRetries),
    ]
  }

  mutating func update(from call: Call) throws(EngineError) {
    if let value = try call[Self.enabled] { isEnabled = value }
    if let text = try call[Self.authorities] {
      guard let certificates = try? Certificate.all(pem: text) else {
        throw .invalid("failed to parse certificate in ocsp_ca_certificates")
      }
      authorityText = text
      authorities = certificates
    }
    if let value = try call[Self.servers] { servers = value }
    if let value = try call[Self.failOpen] { failsOpen = value }
    if let value = try call[Self.queryAll] { queriesAllServers = value }
    if let value = try call[Self.maxAge] { maxAge = value }
    if let value = try call[Self.maxRetries] {
      guard value >= 0 else { throw .invalid("ocsp_max_retries can not be a negative number") }
      maxRetries = value
    }
  }
}
