internal import Primitives

/// The address of a directory server.
package struct LDAPServer: Sendable, Equatable {
  /// Without brackets.
  package let host: String
  package let port: UInt16
  /// Encrypted from the first byte (`ldaps`).
  package let isSecure: Bool

  /// - Parameter url: `ldap://host:port` or `ldaps://host:port`. The port is optional.
  package init?(_ url: String) {
    let parts = ParsedURL(url)
    isSecure = parts.scheme.lowercased() == "ldaps"
    guard isSecure || parts.scheme.lowercased() == "ldap", var rest = parts.authority?[...],
      ["", "/"].contains(parts.pathAndQuery), parts.fragment == nil
    else { return nil }
    // Unlike `HostAndPort`, this accepts an IPv6 address without brackets before a port.
    var port = ""
    if rest.hasPrefix("["), let end = rest.firstIndex(of: "]") {
      let after = rest[rest.utf8.index(after: end)...]
      guard after.isEmpty || after.hasPrefix(":") else { return nil }
      port = String(after.dropFirst())
      rest = rest.dropFirst()[..<end]
    } else if let colon = rest.lastIndex(of: ":") {
      port = String(rest[rest.utf8.index(after: colon)...])
      rest = rest[..<colon]
    }
    host = String(rest)
    let isHost = !host.isEmpty && host.utf8.allSatisfy { $0 > 0x20 && $0 != 0x7F && !"@?#[]/\\\"<>%".utf8.contains($0) }
    guard isHost else { return nil }
    if port.isEmpty {
      self.port = isSecure ? 636 : 389
    } else {
      guard port.utf8.allSatisfy({ $0.isASCIIDigit }), let number = UInt16(port), number > 0 else {
        return nil
      }
      self.port = number
    }
  }

  package var url: String {
    "\(isSecure ? "ldaps" : "ldap")://\(host.contains(":") ? "[\(host)]" : host):\(port)"
  }
}
