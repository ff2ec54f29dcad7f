internal import HTTPClientAPI
internal import JSONText
internal import Primitives
internal import RequestRetries

/// Why there is no access token. The text contains no secrets.
package struct AccessTokenError: Error, Sendable, Equatable, CustomStringConvertible {
  package let description: String
  /// Whether another attempt can succeed without a change of the configuration.
  package let isTemporary: Bool

  package init(_ description: String, isTemporary: Bool = false) {
    self.description = description
    self.isTemporary = isTemporary
  }
}

/// Gets access tokens (RFC 6749) for requests to Google Cloud or Azure, and uses each one until it is nearly expired.
package final class AccessTokens: Sendable {
  struct Grant: Sendable {
    let token: String
    let expires: Timestamp
  }

  private let clock: WallClock
  private let fetch: @Sendable (Timestamp) throws(AccessTokenError) -> Grant
  private let current = Locked<Grant?>(nil)

  init(clock: WallClock, fetch: @escaping @Sendable (Timestamp) throws(AccessTokenError) -> Grant) {
    self.clock = clock
    self.fetch = fetch
  }

  /// - Parameters:
  ///   - issuer: its name in messages.
  ///   - transient: further statuses with which this issuer says that it is not ready yet.
  ///   - request: makes the request for a new token.
  convenience init(
    issuer: String, transient: [Int] = [], http: any HTTPClient, clock: WallClock,
    request: @escaping @Sendable (Timestamp) throws(AccessTokenError) -> OutboundRequest
  ) {
    self.init(clock: clock) { now throws(AccessTokenError) in
      let bytes = try Self.send(try request(now), to: issuer, transient: transient, http: http)
      let body = try? JSONParser.parse(bytes)
      // Azure's machines send numbers as text, and its App Service names only the end.
      func number(_ name: String) -> Int64? {
        body?[name]?.int64Value ?? body?[name]?.stringValue.flatMap { Int64($0) }
      }
      let seconds = number("expires_in") ?? number("expires_on").map { max(0, $0) - max(0, now.seconds) } ?? 0
      return try Self.grant(body?["access_token"], lifetime: .seconds(min(max(0, seconds), 86_400)), issuer, now)
    }
  }

  package func token() throws(AccessTokenError) -> String {
    let now = clock.now()
    let known = current.withLock { $0 }
    if let known, now + .minutes(5) < known.expires { return known.token }
    do throws(AccessTokenError) {
      let new = try fetch(now)
      current.withLock { $0 = new }
      return new.token
    } catch {
      // The old token works until it expires, and the next request tries again.
      if let known, clock.now() < known.expires { return known.token }
      throw error
    }
  }

  static func grant(
    _ token: JSONValue?, lifetime: TimeSpan, _ issuer: String, _ now: Timestamp
  ) throws(AccessTokenError) -> Grant {
    guard let token = token?.stringValue, HeaderField.isValue(token), !token.isEmpty else {
      throw AccessTokenError("\(issuer) gave no access token: its response has none")
    }
    return Grant(token: token, expires: now + lifetime)
  }

  /// Returns the body of a successful response.
  static func send(
    _ request: OutboundRequest, to issuer: String, transient: [Int] = [], http: any HTTPClient
  ) throws(AccessTokenError) -> [UInt8] {
    var request = request
    request.limits.connect = .seconds(3)
    request.limits.total = .seconds(5)
    request.limits.responseBytes = 256 << 10
    func failure(_ response: OutboundResponse) -> Retries.Failure? {
      transient.contains(response.status) ? .notBegun : Retries.Failure(status: response.status)
    }
    let response: OutboundResponse
    do throws(HTTPClientError) { response = try Retries.brief.send(request, with: http, failure: failure) } catch {
      throw AccessTokenError("\(issuer) gave no access token: \(error)", isTemporary: true)
    }
    if response.status == 200 { return response.body }
    let body = try? JSONParser.parse(response.body)
    let reason = body?["error_description"] ?? body?["error"]?["message"] ?? body?["error"]
    throw AccessTokenError(
      "\(issuer) gave no access token: status \(response.status) \(reason?.stringValue ?? "")".trimmingWhitespace(),
      isTemporary: response.status >= 500 || failure(response) != nil)
  }

  static func form(_ url: String, _ fields: [(String, String)]) -> OutboundRequest {
    let body = fields.map { "\($0.0)=\(PercentEncoding.encode($0.1))" }.joined(separator: "&")
    return OutboundRequest(
      "POST", url, headers: [("Content-Type", "application/x-www-form-urlencoded")], body: Array(body.utf8))
  }
}
