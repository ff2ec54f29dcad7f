package import Primitives

/// Chooses the proxy for a host by the variables `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY`.
package struct ProxyRules: Sendable, Equatable {
  package var plain = ""
  package var secure = ""
  private var exceptions: [String] = []

  package init(variables: StringMap<String>) {
    func first(_ names: String...) -> String { names.lazy.compactMap { variables[$0] }.first { !$0.isEmpty } ?? "" }
    // Under CGI, a request's header sets the variable with the name in capitals.
    plain = variables["REQUEST_METHOD"] == nil ? first("http_proxy", "HTTP_PROXY") : first("http_proxy")
    secure = first("HTTPS_PROXY", "https_proxy")
    exceptions = first("NO_PROXY", "no_proxy").split(separator: ",").map { $0.trimmingWhitespace().lowercased() }
  }

  /// The proxy's URL; nil to connect to the host itself. An IPv6 address can have brackets.
  package func proxy(isSecure: Bool, host: String, port: UInt16) -> String? {
    let chosen = isSecure ? secure : plain
    let host = host.hasPrefix("[") ? String(host.dropFirst().prefix { $0 != "]" }) : host.lowercased()
    if chosen.isEmpty || Self.isLocal(host) || exceptions.contains(where: { Self.matches($0, host, port) }) {
      return nil
    }
    return chosen
  }

  /// An entry is `*`, an address, a range of addresses, or a domain with its subdomains; `.example.com` and
  /// `*.example.com` mean only the subdomains. A port can follow.
  private static func matches(_ entry: String, _ host: String, _ port: UInt16) -> Bool {
    if entry.isEmpty { return false }
    if entry == "*" || entry == host || entry == "\(host):\(port)" || entry == "[\(host)]:\(port)" { return true }
    if let block = AddressBlock(entry) { return block.contains(host) }
    let name = entry.hasSuffix(":\(port)") ? String(entry.dropLast(":\(port)".utf8.count)) : entry
    if name.hasPrefix("*.") { return host.hasSuffix(name.dropFirst()) }
    return host.hasSuffix(name.hasPrefix(".") ? name : "." + name)
  }

  private static func isLocal(_ host: String) -> Bool {
    host == "localhost" || AddressBlock("127.0.0.0/8")?.contains(host) == true || host == "::1"
  }
}
