package import Client
package import HTTPClientAPI
internal import JSONText
package import Primitives
package import SecretMemory

/// Sends requests to the server.
package struct ServerAccess: Sendable {
  package private(set) var configuration: ClientConfiguration
  package let http: any HTTPClient
  /// KV mounts that a template has listed. A tenant may have chosen the names in later paths.
  let listedMounts: Locked<StringSet> = Locked([])
  private let random: RandomSource
  private let warnings = ServerWarnings()
  private let pendingRequests: PendingRequests = PendingRequests(clock: .system)
  private let warn: @Sendable (String) -> Void

  /// - Parameter warn: gets each warning of the server's headers once.
  package init(
    _ configuration: ClientConfiguration, http: any HTTPClient, random: RandomSource = .system,
    warn: @escaping @Sendable (String) -> Void = { _ in }
  ) {
    self.warn = warn
    self.configuration = configuration
    // The agent has its own schedule for repeated requests.
    self.configuration.retries.limit = 0
    self.configuration.responseBytes = min(configuration.responseBytes, 16 << 20)
    self.http = http
    self.random = random
  }

  /// The same server with other settings, such as a client certificate.
  package func with(_ change: (inout ClientConfiguration) -> Void) -> ServerAccess {
    var access = self
    change(&access.configuration)
    return access
  }

  package func client(token: SecretBytes?, wrapTTL: TimeSpan = .zero) -> APIClient {
    var configuration = configuration
    configuration.token = token?.text ?? ""
    configuration.wrapTTL = wrapTTL > .zero ? wrapTTL.goDescription : ""
    var client = APIClient(configuration, http: http, random: random, sleep: { WallClock.blockThread(for: $0) })
    client.warn = { [warnings, warn] texts in for text in warnings.unseen(texts) { warn(text) } }
    client.pendingRequests = pendingRequests
    return client
  }

  /// A request that is passed on as it is. Nil if its URL would not have the server's origin.
  func outbound(
    _ method: String, _ target: ProxyTarget, headers: [(name: String, value: String)], body: [UInt8]?
  ) -> OutboundRequest? {
    let address = configuration.address
    let request = configuration.request(method, target: address.basePath + target.text, headers: headers, body: body)
    return (try? ServerAddress(request.url))?.origin == address.origin ? request : nil
  }
}

extension SecretBytes {
  package init(_ text: String) { self.init(copying: Array(text.utf8)) }

  /// A copy outside of the protected memory, for requests and files.
  package var text: String { withBytes { String(decoding: $0, as: UTF8.self) } }
}

extension APIError {
  /// Whether the server refused the request itself. Other errors are transient: the server is sealed, busy or does not
  /// respond, or a proxy has responded in its place.
  package var isRefusal: Bool {
    isFromServer && status.map { (400..<500).contains($0) && $0 != 412 && $0 != 429 } ?? false
  }

  /// In one line.
  package var line: String {
    guard case .refused(let response) = self else { return description }
    let reasons = response.errors.map {
      $0.split(separator: "\n").map { $0.trimmingWhitespace() }.joined(separator: " ")
    }
    return "\(response.method) \(response.url): Code: \(response.status). \(reasons.joined(separator: "; "))"
  }
}
