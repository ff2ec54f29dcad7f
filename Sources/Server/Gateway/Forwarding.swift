internal import EngineAPI
internal import HTTPServer
internal import Primitives

/// Finds the client's address behind proxies (`X-Forwarded-For`).
enum Forwarding {
  static func client(
    of request: HTTPRequest, _ settings: ForwardingSettings
  ) throws(EngineError) -> (address: String, port: Int) {
    let peer = (address: request.remoteAddress, port: request.remotePort)
    guard !settings.authorised.isEmpty else { return peer }
    let chain = request.headers.values("x-forwarded-for").flatMap { value in
      value.split(separator: ",").map { $0.filter { $0 != " " && $0 != "\t" } }
    }
    guard !chain.isEmpty else {
      if settings.rejectsAbsent {
        throw .invalid("missing x-forwarded-for header and configured to reject when not present")
      }
      return peer
    }
    guard settings.authorised.contains(where: { $0.contains(request.remoteAddress) })
    else {
      if settings.rejectsUnauthorised {
        throw .invalid("client address not authorized for x-forwarded-for and configured to reject connection")
      }
      return peer
    }
    guard settings.hopSkips < chain.count else {
      throw .invalid(
        "malformed x-forwarded-for configuration or request, hops to skip (\(settings.hopSkips)) would skip before "
          + "earliest chain link (chain length \(chain.count))")
    }
    guard let client = address(in: chain[chain.count - 1 - settings.hopSkips]) else {
      throw .invalid("malformed x-forwarded-for header: the client is not a valid IP address")
    }
    return client
  }

  /// Parses an IP address, which some gateways send with a port: `203.0.113.7:4711` or `[2001:db8::7]:4711`.
  private static func address(in text: String) -> (address: String, port: Int)? {
    var host = Substring(text)
    var port: UInt16? = 0
    if let colon = text.lastIndex(of: ":"), text[..<colon].hasSuffix("]") || text.firstIndex(of: ":") == colon {
      host = text[..<colon]
      port = UInt16(text[text.index(after: colon)...])
    }
    if host.hasPrefix("["), host.hasSuffix("]") { host = host.dropFirst().dropLast() }
    // The zone of a link-local address means nothing outside the proxy's machine.
    guard let port, let bytes = IPAddress.unmappedBytes(String(host.prefix { $0 != "%" })) else { return nil }
    return (IPAddress.text(bytes), Int(port))
  }
}
