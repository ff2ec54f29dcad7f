package import HTTPClientAPI
internal import JSONText
package import Primitives

/// Everything that a client may be told about the server and the way there.
package struct ClientConfiguration: Sendable {
  package var address: ServerAddress
  package var tls = OutboundTLS()
  package var token = ""
  package var namespace = ""
  /// For a whole request, connecting included. Streams last as long as the server sends.
  package var timeout = TimeSpan.seconds(60)
  package var retries = RetryPolicy()
  package var followsRedirects = true
  package var closesConnections = false
  /// Sent with every request, as given.
  package var headers: [(name: String, value: String)] = []
  /// How long a wrapped response is to live, as the header carries it; empty where responses are not to be wrapped.
  package var wrapTTL = ""
  package var multiFactor: [String] = []
  package var overridesPolicy = false
  package var proxy = OutboundProxy.environment
  package var responseBytes = 256 << 20
  /// Ends a response of which nothing has arrived for this time.
  package var longestSilence: TimeSpan?
  /// False for a large upload, which may take any time. `longestSilence` must limit it then.
  package var limitsTotalTime: Bool = true

  package init(address: ServerAddress) { self.address = address }

  package static let defaultAddress = "https://127.0.0.1:8200"

  /// Reads the `VAULT_*` variables. A variable that is empty counts as not set.
  package init(variables: StringMap<String>) throws(ClientConfigurationError) {
    func value(_ name: String) -> String? { variables[name].flatMap { $0.isEmpty ? nil : $0 } }
    func boolean(_ name: String) throws(ClientConfigurationError) -> Bool? {
      guard let text = value(name) else { return nil }
      guard let flag = Bool(go: text) else { throw ClientConfigurationError("could not parse \(name)") }
      return flag
    }
    // An agent stands before the server and knows the way to it.
    let place = value("VAULT_AGENT_ADDR") ?? value("VAULT_ADDR") ?? Self.defaultAddress
    self.init(address: try ServerAddress(place))
    // Only the first one counts.
    if let file = value("VAULT_CACERT") {
      tls.authorityFile = file
    } else if let certificates = value("VAULT_CACERT_BYTES") {
      tls.authorities = certificates
    } else {
      tls.authorityFolder = value("VAULT_CAPATH") ?? ""
    }
    tls.certificateFile = value("VAULT_CLIENT_CERT") ?? ""
    tls.keyFile = value("VAULT_CLIENT_KEY") ?? ""
    tls.serverName = value("VAULT_TLS_SERVER_NAME") ?? ""
    tls.skipsVerification = try boolean("VAULT_SKIP_VERIFY") ?? false
    namespace = value("VAULT_NAMESPACE") ?? ""
    token = value("VAULT_TOKEN") ?? ""
    followsRedirects = try !(boolean("VAULT_DISABLE_REDIRECTS") ?? false)
    if let text = value("VAULT_CLIENT_TIMEOUT") {
      guard let span = TimeSpan(api: text), span >= .zero else {
        throw ClientConfigurationError("could not parse \"VAULT_CLIENT_TIMEOUT\"")
      }
      if span > .zero { timeout = span }
    }
    if let text = value("VAULT_MAX_RETRIES") {
      guard let count = Int(text), count >= 0 else {
        throw ClientConfigurationError("could not parse VAULT_MAX_RETRIES")
      }
      retries.limit = count
    }
    if let text = value("VAULT_HEADERS") { headers += try Self.headers(text) }
    if let address = value("VAULT_PROXY_ADDR") ?? value("VAULT_HTTP_PROXY") { proxy = .url(address) }
  }

  /// A request to the server with the settings for TLS, proxies and limits, and without the headers of the API.
  /// - Parameter target: path and query, escaped.
  package func request(
    _ method: String, target: String, headers: [(name: String, value: String)], body: [UInt8]?
  ) -> OutboundRequest {
    var request = OutboundRequest(method, address.origin + target, headers: headers, body: body)
    request.tls = tls
    request.proxy = proxy
    request.closesConnection = closesConnections
    // Whoever allows retries accepts that a write may act twice.
    request.isIdempotent = request.isRead || retries.limit > 0
    request.limits.connect = timeout
    request.limits.total = limitsTotalTime ? timeout : nil
    request.limits.idle = longestSilence
    request.limits.responseBytes = responseBytes
    if case .unix(let path) = address.endpoint { request.unixSocket = path }
    return request
  }

  private static func headers(_ text: String) throws(ClientConfigurationError) -> [(name: String, value: String)] {
    guard case .object(let object)? = try? JSONParser.parse(text) else {
      throw ClientConfigurationError("could not parse VAULT_HEADERS: expected a JSON object")
    }
    var headers: [(name: String, value: String)] = []
    for member in object.members {
      let values = member.value.arrayValue ?? [member.value]
      for value in values {
        guard let value = value.stringValue else {
          throw ClientConfigurationError("could not parse VAULT_HEADERS: values must be strings or lists of strings")
        }
        if member.name.lowercased().hasPrefix("x-vault-") {
          throw ClientConfigurationError("Setting headers starting with 'X-Vault-' is not allowed")
        }
        headers.append((member.name, value))
      }
    }
    return headers
  }
}
