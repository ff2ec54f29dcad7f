internal import Primitives

/// Where a server listens: scheme, host and port or a socket file, and what stands before `/v1` in its paths.
package struct ServerAddress: Sendable, Equatable {
  package enum Endpoint: Sendable, Equatable {
    case tcp(host: String, port: UInt16)
    case unix(path: String)
  }

  package let isSecure: Bool
  package let endpoint: Endpoint
  /// Host and port as written, for the `Host` field and for URLs in messages.
  package let authority: String
  /// Begins with `/` and ends without one; empty where the address is a bare host.
  package let basePath: String

  /// Reads `http://`, `https://` and `unix://` addresses.
  package init(_ text: String) throws(ClientConfigurationError) {
    let invalid = ClientConfigurationError(
      "invalid address \"\(text)\": expected http://HOST:PORT, https://HOST:PORT or unix:///PATH")
    if text.hasPrefix("unix://") {
      let path = String(text.dropFirst(7))
      if path.isEmpty { throw invalid }
      isSecure = false
      endpoint = .unix(path: path)
      authority = "localhost"
      basePath = ""
      return
    }
    let url = ParsedURL(text)
    let defaultPort = url.scheme == "https" ? "443" : "80"
    guard url.isHTTP, let place = HostAndPort(url.hostAndPort), !place.host.isEmpty,
      let port = UInt16(place.port ?? defaultPort)
    else { throw invalid }
    let segments = url.path.split(separator: "/")
    isSecure = url.scheme == "https"
    endpoint = .tcp(host: place.host, port: port)
    // A user in an address is of no use here, and must not reach a log.
    authority = url.hostAndPort
    basePath = segments.isEmpty ? "" : "/" + segments.joined(separator: "/")
  }

  /// The address without a path, as commands print it.
  package var origin: String { (isSecure ? "https://" : "http://") + authority }
}

/// What is wrong with the settings of a client, in words for its user.
package struct ClientConfigurationError: Error, Sendable, Equatable, CustomStringConvertible {
  package let description: String
  package init(_ description: String) { self.description = description }
}
