package import HTTPClientAPI
internal import JSONText
package import Primitives
internal import SecretMemory

/// Sends requests to a cluster's API server: with the credential of the configuration, with a time limit, and only so
/// many at the same time.
///
/// Copies share their connections, credential and limits.
package struct APIServerClient: Sendable {
  static let timeLimit = TimeSpan.seconds(30)
  private static let maximumRequests = 20
  /// A request that the API server throttles is sent again so many times, if it asks for at most this pause.
  private static let maximumRetries = 3
  private static let longestPause = TimeSpan.seconds(10)

  package let access: ClusterAccess
  let http: any HTTPClient
  let typesInOlderVersion: Locked<Set<ResourceType>> = Locked([])
  private let userAgent: String
  private let slots: RequestSlots
  private let pause: @Sendable (TimeSpan) -> Void
  private var timeLeft: (@Sendable () -> TimeSpan)?

  /// - Parameters:
  ///   - version: this program's.
  ///   - pause: waits; tests pass their own.
  package init(
    _ access: ClusterAccess, http: any HTTPClient, version: String,
    pause: @escaping @Sendable (TimeSpan) -> Void = { WallClock.sleep($0) }
  ) {
    self.access = access
    self.http = http
    self.pause = pause
    userAgent = "\(FieldManager.coffer)/\(version)"
    slots = RequestSlots(Self.maximumRequests)
  }

  /// A client whose requests end before this time is over, and which sends none afterwards. With
  /// `LeaderElection.timeLeft`, a replica that is no longer the leader changes nothing.
  package func limited(by timeLeft: @escaping @Sendable () -> TimeSpan) -> APIServerClient {
    var copy = self
    copy.timeLeft = timeLeft
    return copy
  }

  // MARK: Sending

  /// - Parameter isUrgent: does not wait for other requests.
  func perform(_ call: APICall, isUrgent: Bool = false) throws(KubernetesError) -> JSONValue {
    let response = try send(call, isUrgent: isUrgent)
    do { return try JSONParser.parse(response.body, limits: .apiServer) } catch {
      throw KubernetesError(status: 0, "the Kubernetes API server sent no valid JSON for \(call.method) \(call.path)")
    }
  }

  private func send(_ call: APICall, isUrgent: Bool) throws(KubernetesError) -> OutboundResponse {
    var retries = 0
    var hasNewCredential = false
    while true {
      let credential = try access.credential.current()
      let response = try inSlot(isUrgent: isUrgent) { () throws(KubernetesError) in
        do throws(HTTPClientError) { return try http.send(try request(call, credential)) } catch {
          throw KubernetesError(error, call)
        }
      }
      if (200..<300).contains(response.status) { return response }
      let error = KubernetesError(response)
      if error.status == 401, !hasNewCredential, access.credential.wasRefused(credential) {
        hasNewCredential = true
      } else if retries < Self.maximumRetries, let wait = retryPause(after: error) {
        retries += 1
        pause(wait)
      } else {
        throw error
      }
    }
  }

  /// How long to wait before a throttled request is sent again. Nil if the caller has to decide.
  private func retryPause(after error: KubernetesError) -> TimeSpan? {
    guard error.isThrottled, let wait = error.retryAfter, wait <= Self.longestPause else { return nil }
    if let left = timeLeft?(), wait >= left { return nil }
    return max(wait, .milliseconds(100))
  }

  private func inSlot(
    isUrgent: Bool, _ body: () throws(KubernetesError) -> OutboundResponse
  ) throws(KubernetesError) -> OutboundResponse {
    if isUrgent { return try body() }
    guard let response = try slots.use(atMost: Self.timeLimit, body) else {
      throw KubernetesError(status: 0, "too many requests wait for the Kubernetes API server")
    }
    return response
  }

  func request(_ call: APICall, _ credential: PresentedCredential) throws(HTTPClientError) -> OutboundRequest {
    var request = OutboundRequest(call.method, access.server + call.target, body: call.body.map { JSONText($0).bytes })
    request.headers = [(name: "Accept", value: call.accept), (name: "User-Agent", value: userAgent)]
    if call.body != nil { request.headers.append((name: "Content-Type", value: call.contentType)) }
    request.headers += access.headers
    request.tls = access.tls
    request.tls.certificate = credential.certificate
    request.tls.key = credential.key
    request.proxy = access.proxy
    if let token = credential.token {
      request.headers.append((name: "Authorization", value: "Bearer " + Self.text(token)))
    } else if let basic = credential.basic {
      request.headers.append((name: "Authorization", value: "Basic " + Self.text(basic)))
    }
    request.limits.total = Self.timeLimit
    if let left = timeLeft?() {
      guard left > .zero else { throw HTTPClientError(.timeout, "no time is left for the request") }
      request.limits.total = min(left, Self.timeLimit)
    }
    return request
  }

  private static func text(_ secret: SecretBytes) -> String {
    secret.withBytes { String(decoding: $0, as: UTF8.self) }
  }
}

extension KubernetesError {
  /// The URL's query can be long; method and path tell which request it was.
  init(_ error: HTTPClientError, _ call: APICall) {
    let reason =
      if error.kind == .tooLarge { Self.tooLargeResponse } else if error.mayHaveArrived { "" } else { Self.notSent }
    self.init(
      status: 0, reason: reason,
      "\(call.method) \(call.path): no response from the Kubernetes API server: \(error)")
  }

  static let tooLargeResponse = "ResponseTooLarge"
}
