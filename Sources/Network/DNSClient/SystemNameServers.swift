internal import Primitives

/// The name servers of resolv.conf(5).
package enum SystemNameServers {
  /// - Parameter text: the contents of `/etc/resolv.conf`.
  package static func read(_ text: String) -> [SocketAddress] {
    text.utf8.split { $0 == 10 || $0 == 13 }.compactMap { line in
      let words = line.split { $0 == 0x20 || $0 == 0x09 }.map { String(decoding: $0, as: UTF8.self) }
      guard words.count >= 2, words[0] == "nameserver" else { return nil }
      return SocketAddress(host: words[1], port: 53)
    }
  }
}
