internal import Primitives

/// The parts of a URL that a signature covers.
struct SignedURL {
  /// As the `Host` field contains it: without the scheme's own port.
  let host: String
  let path: String
  let query: String

  /// Nil if the text is not an http or https URL.
  init?(_ url: String) {
    guard let scheme = ["https://", "http://"].first(where: { url.hasPrefix($0) }) else { return nil }
    let rest = url.utf8.dropFirst(scheme.utf8.count).prefix { $0 != UInt8(ascii: "#") }
    let authority = rest.prefix { $0 != UInt8(ascii: "/") && $0 != UInt8(ascii: "?") }
    let target = rest[authority.endIndex...]
    let path = target.prefix { $0 != UInt8(ascii: "?") }
    guard !authority.isEmpty, let host = String(authority), let pathText = String(path),
      let query = String(target[path.endIndex...].dropFirst())
    else { return nil }
    let defaultPort = scheme == "https://" ? ":443" : ":80"
    self.host = host.hasSuffix(defaultPort) ? String(host.dropLast(defaultPort.utf8.count)) : host
    self.path = pathText.isEmpty ? "/" : pathText
    self.query = query
  }

  /// The parameters, encoded in the one way that signatures allow, and sorted.
  var canonicalQuery: String {
    query.utf8.split(separator: UInt8(ascii: "&")).map { pair in
      let name = pair.prefix { $0 != UInt8(ascii: "=") }
      let value = pair[name.endIndex...].dropFirst()
      func encoded(_ part: Substring.UTF8View) -> String {
        PercentEncoding.encode(PercentEncoding.decode(part) ?? String(decoding: part, as: UTF8.self))
      }
      return (encoded(name), encoded(value))
    }.sorted { (a: (String, String), b: (String, String)) in a.0 == b.0 ? a.1 < b.1 : a.0 < b.0 }
      .map { "\($0.0)=\($0.1)" }.joined(separator: "&")
  }
}
