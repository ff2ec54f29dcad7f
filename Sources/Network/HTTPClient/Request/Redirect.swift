internal import HTTPClientAPI
internal import Primitives

/// Decides whether and how a redirect is followed (RFC 9110, section 15.4).
///
/// libcurl's own redirects would send all fields but `Authorization` and `Cookie` to another host.
enum Redirect {
  /// Fields that another host may see.
  private static let harmless: StringSet = ["accept", "accept-encoding", "accept-language", "user-agent"]

  /// The request that follows the response; nil where the response is final. These redirects are never followed:
  /// from https to http, and with a body to another host, because bodies can contain credentials.
  static func next(after response: OutboundResponse, to request: OutboundRequest) -> OutboundRequest? {
    guard request.maxRedirects > 0, [301, 302, 303, 307, 308].contains(response.status),
      let location = response[header: "location"], let old = try? TargetURL(request.url),
      let new = try? TargetURL(location, relativeTo: old), new.isSecure || !old.isSecure
    else { return nil }
    var next = request
    next.url = new.text
    next.maxRedirects -= 1
    let becomesGet =
      response.status == 303 && request.method != "HEAD" || response.status < 303 && request.method == "POST"
    if becomesGet {
      next.method = "GET"
      next.body = nil
      next.headers.removeAll { $0.name.lowercased().hasPrefix("content-") }
    }
    if new.hasOrigin(of: old) { return next }
    if next.body != nil || next.unixSocket != nil { return nil }
    next.headers.removeAll { !harmless.contains($0.name.lowercased()) }
    next.tls.certificate = ""
    next.tls.key = nil
    next.tls.certificateFile = ""
    next.tls.keyFile = ""
    next.tls.serverName = ""
    return next
  }
}
