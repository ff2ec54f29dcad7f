/// A URL or a relative reference in its parts (RFC 3986, section 3). Any text has such parts, and they stay as they
/// were written. Callers decode them and apply their own rules.
package struct ParsedURL: Sendable {
  /// Empty if the text does not begin with a valid one.
  package private(set) var scheme: String = ""
  /// User information, host and port. Nil without `//`.
  package private(set) var authority: String?
  package let path: String
  package let query: String?
  package let fragment: String?

  package init(_ text: String) {
    let (reference, fragment): (Substring, Substring?) = text.cut(at: "#")
    let (resource, query): (Substring, Substring?) = reference.cut(at: "?")
    var rest = resource
    if case (let name, let tail?) = rest.cut(at: ":"), Self.isScheme(name) {
      scheme = String(name)
      rest = tail
    }
    if let tail = rest.after(prefix: "//") {
      let end = tail.firstIndex(of: "/") ?? tail.endIndex
      authority = String(tail[..<end])
      rest = tail[end...]
    }
    path = String(rest)
    self.query = query.map { String($0) }
    self.fragment = fragment.map { String($0) }
  }

  /// Whether the text begins with `http://` or `https://`, in lower case.
  package var isHTTP: Bool { (scheme == "http" || scheme == "https") && authority != nil }

  /// The authority before its last `@`.
  package var userInfo: String? {
    guard let authority, let at = authority.lastIndex(of: "@") else { return nil }
    return String(authority[..<at])
  }

  /// A message about this URL, without its user and password.
  package func removingUserInfo(from text: String) -> String {
    userInfo.map { text.replacing($0 + "@", with: "") } ?? text
  }

  /// The authority without user information.
  package var hostAndPort: String {
    String(authority?.split(separator: "@", omittingEmptySubsequences: false).last ?? "")
  }

  package var pathAndQuery: String { query.map { "\(path)?\($0)" } ?? path }

  private static func isScheme(_ text: Substring) -> Bool {
    text.utf8.first?.isASCIILetter == true && text.utf8.allSatisfy { $0.isASCIIAlphanumeric || "+-.".utf8.contains($0) }
  }
}

/// `host`, `host:port`, `[IPv6]` or `[IPv6]:port` in its parts. Their contents are not checked, and can be empty.
package struct HostAndPort: Sendable {
  /// Without brackets.
  package let host: String
  package let hasBrackets: Bool
  /// Nil without a colon.
  package let port: String?

  package init?(_ text: String) {
    let host: Substring
    let port: Substring?
    if let inner = text.after(prefix: "[") {
      guard case (let address, let rest?) = inner.cut(at: "]"), rest.isEmpty || rest.hasPrefix(":") else { return nil }
      host = address
      port = rest.after(prefix: ":")
    } else {
      (host, port) = text.cut(at: ":")
    }
    if port?.contains(":") == true { return nil }
    self.host = String(host)
    self.port = port.map { String($0) }
    hasBrackets = text.hasPrefix("[")
  }
}
