internal import DNSClient
internal import HTTPClientAPI
internal import Primitives

extension ChallengeValidator {
  private static let maxRedirects = 10

  /// http-01 (RFC 8555, section 8.3): a file with the key authorization, on port 80.
  ///
  /// Each redirect is followed here and not by the HTTP client, because its target has to be checked, too.
  func checkHTTP(_ identifier: ACMEIdentifier, token: String, _ authorization: String) throws(ACMEProblem) {
    let isV6 = identifier.kind == .ip && identifier.value.contains(":")
    var target = HTTPTarget(
      isSecure: false, host: identifier.value, port: 80, path: "/.well-known/acme-challenge/" + token, isV6: isV6)
    for _ in 0...Self.maxRedirects {
      let response = try fetch(target)
      if (300..<400).contains(response.status), let location = response[header: "Location"] {
        guard let next = target.redirect(to: location) else {
          throw ACMEProblem(.connection, "the redirect of \(target) leads to an unsupported URL")
        }
        target = next
        continue
      }
      guard response.status == 200 else {
        throw ACMEProblem(.unauthorized, "\(target) answered with the status \(response.status)")
      }
      guard String(decoding: response.body, as: UTF8.self).trimmingWhitespace() == authorization else {
        throw ACMEProblem(.incorrectResponse, "\(target) does not have the expected contents")
      }
      return
    }
    throw ACMEProblem(.connection, "there are too many redirects")
  }

  /// Connects to the addresses that were checked. The HTTP client would look the name up again, and could get others.
  private func fetch(_ target: HTTPTarget) throws(ACMEProblem) -> OutboundResponse {
    var failure = HTTPClientError(.unreachable, "no address")
    for address in try addresses(of: target.host).prefix(4) {
      guard let socket = SocketAddress(address: address, port: target.port) else { continue }
      var request = OutboundRequest(
        "GET", "\(target.isSecure ? "https" : "http")://\(socket)\(target.path)",
        headers: [("Host", target.hostHeader), ("Accept", "*/*")])
      // The client's control of the name is only now being validated, so it has no certificate yet (RFC 8555, section
      // 8.3).
      request.tls.skipsVerification = true
      request.tls.serverName = IPAddress.bytes(target.host) == nil ? target.host : ""
      request.proxy = .none
      request.limits.connect = .seconds(5)
      request.limits.total = .seconds(10)
      request.limits.responseBytes = 64 << 10
      do throws(HTTPClientError) { return try http.send(request) } catch { failure = error }
    }
    throw ACMEProblem(.connection, "cannot read \(target): \(failure)")
  }
}

/// A URL of a challenge or of a redirect.
struct HTTPTarget: Sendable, Equatable, CustomStringConvertible {
  let isSecure: Bool
  /// Without brackets.
  let host: String
  let port: UInt16
  /// With the query.
  let path: String
  let isV6: Bool

  private var usualPort: UInt16 { isSecure ? 443 : 80 }
  var hostHeader: String { (isV6 ? "[\(host)]" : host) + (port == usualPort ? "" : ":\(port)") }
  var description: String { "\(isSecure ? "https" : "http")://\(hostHeader)\(path)" }

  /// Nil for URLs of other schemes and ports. Redirects may only lead to the usual ports, as at public authorities.
  func redirect(to location: String) -> HTTPTarget? {
    guard location.utf8.count <= 2048, location.utf8.allSatisfy({ $0.isASCIIGraphic }) else { return nil }
    let url = ParsedURL(location)
    if location.hasPrefix("/"), !location.hasPrefix("//") {
      return HTTPTarget(isSecure: isSecure, host: host, port: port, path: url.pathAndQuery, isV6: isV6)
    }
    let isSecure = url.scheme.lowercased() == "https"
    let usual: UInt16 = isSecure ? 443 : 80
    guard isSecure || url.scheme.lowercased() == "http",
      let place = url.authority.flatMap(HostAndPort.init),
      Self.hasValidHost(place), place.port == nil || place.port == String(usual)
    else { return nil }
    let path = (url.path.isEmpty ? "/" : "") + url.pathAndQuery
    return HTTPTarget(isSecure: isSecure, host: place.host, port: usual, path: path, isV6: place.hasBrackets)
  }

  /// False also for user names, which could hide the host.
  private static func hasValidHost(_ place: HostAndPort) -> Bool {
    if place.hasBrackets { return IPAddress.bytes(place.host)?.count == 16 }
    return DomainName(place.host) != nil && !place.host.containsByte { "@%\\".utf8.contains($0) }
  }
}
