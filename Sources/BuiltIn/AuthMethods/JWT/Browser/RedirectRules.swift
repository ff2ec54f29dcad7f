internal import IdentityTokens
internal import Primitives

/// To which URLs the provider may return users.
enum RedirectRules {
  /// URLs must be identical, except for the case of scheme and host, and for the port on the loopback interface.
  static func allow(_ uri: String, _ allowed: [String]) -> Bool {
    RedirectURI.isAllowed(normalized(uri), allowed.map(normalized))
  }

  /// Scheme and host in lower case (RFC 3986, section 6.2.2.1).
  private static func normalized(_ uri: String) -> String {
    guard let colon = uri.firstRange(of: "://") else { return uri }
    let rest = uri[colon.upperBound...]
    let end = rest.utf8.firstIndex { "/?#".utf8.contains($0) } ?? rest.endIndex
    return uri[..<end].lowercased() + String(rest[end...])
  }

  /// Whether the URL belongs to a program on the user's own machine.
  static func isLoopback(_ uri: String) -> Bool {
    let uri = normalized(uri)
    return ["localhost", "127.0.0.1", "[::1]"].contains { host in
      let start = "http://" + host
      return uri.hasPrefix(start) && [":", "/"].contains { uri.dropFirst(start.utf8.count).hasPrefix($0) }
    }
  }

  /// Whether the URL is `/oidc/callback` on a server. The gateway redirects it to the mount `auth/oidc`.
  static func isShortCallback(_ uri: String) -> Bool {
    let parts = uri.utf8.split(separator: UInt8(ascii: "/"))
    return parts.count == 4 && uri.hasSuffix("/oidc/callback") && !isLoopback(uri)
  }

  /// The URL for a provider that returns the user with a form. Forms cannot go to the user interface, so they go to the
  /// API below the same address.
  static func forForm(_ uri: String, in namespace: CallbackNamespace) -> String {
    guard let range = uri.firstRange(of: namespace.pagePrefix) ?? uri.firstRange(of: "/ui/vault/") else { return uri }
    return String(uri[..<range.lowerBound]) + namespace.apiPrefix + String(uri[range.upperBound...])
  }
}
