internal import CloudCredentials
internal import EngineAPI
internal import HTTPClientAPI
internal import JSONText
internal import Primitives
internal import RequestRetries
internal import SecretMemory
internal import StorageAPI

/// The account with which the server asks Google Cloud for what tokens do not say.
final class CloudAccount: Sendable {
  let configuration: GCPConfiguration
  /// The version of the stored configuration. Nil if there is none.
  let index: CommitIndex?
  private let cloud: GoogleCloud
  private let http: any HTTPClient
  private let tokens = Locked<StringMap<AccessTokens>>([:])

  init(_ configuration: GCPConfiguration, index: CommitIndex?, cloud: GoogleCloud, http: any HTTPClient) {
    self.configuration = configuration
    self.index = index
    self.cloud = cloud
    self.http = http
  }

  func endpoint(of service: GoogleCloud.Service) -> String {
    configuration.endpoints[service.rawValue].map(GCPConfiguration.url) ?? cloud.endpoint(service)
  }

  /// - Returns: nil if what the path names does not exist.
  func request(
    _ service: GoogleCloud.Service, _ method: String, _ path: String, body: JSONObject? = nil
  ) throws(EngineError) -> JSONValue? {
    let token: String
    do throws(AccessTokenError) { token = try accessTokens(for: service).token() } catch {
      throw Self.failure(error.description, isTemporary: error.isTemporary)
    }
    var request = OutboundRequest(
      method, endpoint(of: service) + path, headers: [("Authorization", "Bearer " + token)],
      body: body.map { JSONText($0).bytes })
    if body != nil { request.headers.append(("Content-Type", "application/json")) }
    request.limits.connect = .seconds(5)
    request.limits.total = .seconds(10)
    request.limits.responseBytes = 1 << 20
    let response: OutboundResponse
    do throws(HTTPClientError) { response = try Retries.brief.send(request, with: http) } catch {
      throw Self.failure("Google Cloud does not respond: \(error)", isTemporary: true)
    }
    if response.status == 404 { return nil }
    let value = try? JSONParser.parse(response.body)
    guard response.status == 200, let value else {
      let reason = value?["error"]?["message"]?.stringValue ?? ""
      throw Self.failure(
        "Google Cloud (\(service.rawValue)) refused a request of the server: status \(response.status) \(reason)"
          .trimmingWhitespace(), isTemporary: response.status >= 500 || response.status == 429)
    }
    return value
  }

  /// Whether Google accepts the configured key. The server's own account is needed only by some roles.
  func probe() -> ProbeResult {
    guard let key = configuration.credentials?.withBytes({ String(decoding: $0, as: UTF8.self) }), !key.isEmpty else {
      return .works
    }
    do throws(AccessTokenError) { _ = try cloud.tokens(key, GoogleCloud.Service.accounts.scope, http).token() } catch {
      return .fails(error.description)
    }
    return .works
  }

  private static func failure(_ reason: String, isTemporary: Bool) -> EngineError {
    isTemporary ? EngineError(status: 502, messages: [reason]) : .invalid(reason)
  }

  private func accessTokens(for service: GoogleCloud.Service) throws(AccessTokenError) -> AccessTokens {
    if let tokens = tokens.withLock({ $0[service.scope] }) { return tokens }
    let accountKey = configuration.credentials.map { $0.withBytes { String(decoding: $0, as: UTF8.self) } } ?? ""
    if accountKey.isEmpty, !isGoogles(endpoint(of: service)) {
      // Whoever may configure a mount must not get a token of the server's own account.
      throw AccessTokenError(
        "write credentials to the configuration: the server's own account is not for custom endpoints outside of "
          + "googleapis.com")
    }
    let new = try cloud.tokens(accountKey, service.scope, http)
    tokens.withLock { $0[service.scope] = new }
    return new
  }

  private func isGoogles(_ endpoint: String) -> Bool {
    if GoogleCloud.Service.allCases.contains(where: { cloud.endpoint($0) == endpoint }) { return true }
    guard endpoint.hasPrefix("https://") else { return false }
    let host = endpoint.dropFirst("https://".count)
    return host.hasSuffix(".googleapis.com")
      && host.utf8.allSatisfy { byte in
        byte == UInt8(ascii: ".") || byte == UInt8(ascii: "-") || (0x30...0x39).contains(byte)
          || (0x61...0x7A).contains(byte)
      }
  }
}
