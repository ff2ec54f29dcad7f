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
    let schemes = ["ldap://": false, "ldaps://": true] as StringMap<Bool>
    guard let scheme = schemes.keys.first(where: { url.lowercased().hasPrefix($0) }) else { return nil }
    isSecure = schemes[scheme] == true
    var rest = url.dropFirst(scheme.utf8.count)
    if let end = rest.firstIndex(of: "/") {
      guard rest[end...].utf8.count == 1 else { return nil }
      rest = rest[..<end]
    }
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
      guard port.utf8.allSatisfy({ (0x30...0x39).contains($0) }), let number = UInt16(port), number > 0 else {
        return nil
      }
      self.port = number
    }
  }

  package var url: String {
    "\(isSecure ? "ldaps" : "ldap")://\(host.contains(":") ? "[\(host)]" : host):\(port)"
  }
}
