internal import HTTPClientAPI
internal import JSONText
internal import Primitives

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
  private let issuer: String
  private let http: any HTTPClient
  private let clock: WallClock
  private let request: @Sendable (Timestamp) throws(AccessTokenError) -> OutboundRequest
  private let current = Locked<(token: String, expires: Timestamp)?>(nil)

  /// - Parameters:
  ///   - issuer: its name in messages.
  ///   - request: makes the request for a new token.
  init(
    issuer: String, http: any HTTPClient, clock: WallClock,
    request: @escaping @Sendable (Timestamp) throws(AccessTokenError) -> OutboundRequest
  ) {
    self.issuer = issuer
    self.http = http
    self.clock = clock
    self.request = request
  }

  package func token() throws(AccessTokenError) -> String {
    let now = clock.now()
    if let current = current.withLock({ $0 }), now + .minutes(5) < current.expires { return current.token }
    var request = try request(now)
    request.limits.connect = .seconds(3)
    request.limits.total = .seconds(5)
    request.limits.responseBytes = 256 << 10
    let response: OutboundResponse
    do throws(HTTPClientError) { response = try http.send(request) } catch {
      throw AccessTokenError("\(issuer) gave no access token: \(error)", isTemporary: true)
    }
    let body = try? JSONParser.parse(response.body)
    guard response.status == 200, let token = body?["access_token"]?.stringValue,
      HeaderField.isValue(token), !token.isEmpty
    else {
      let reason = body?["error_description"]?.stringValue ?? body?["error"]?.stringValue ?? ""
      throw AccessTokenError(
        "\(issuer) gave no access token: status \(response.status) \(reason)".trimmingWhitespace(),
        isTemporary: response.status >= 500 || response.status == 429)
    }
    // Azure's machines send the number as text.
    let lifetime = body?["expires_in"]
    let seconds = lifetime?.int64Value ?? lifetime?.stringValue.flatMap { Int64($0) } ?? 0
    current.withLock { $0 = (token, now + .seconds(min(max(0, seconds), 86_400))) }
    return token
  }

  static func form(_ url: String, _ fields: [(String, String)]) -> OutboundRequest {
    let body = fields.map { "\($0.0)=\(PercentEncoding.encode($0.1))" }.joined(separator: "&")
    return OutboundRequest(
      "POST", url, headers: [("Content-Type", "application/x-www-form-urlencoded")], body: Array(body.utf8))
  }
}
