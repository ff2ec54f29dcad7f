internal import Primitives

/// The parts of a URL that a signature covers.
struct SignedURL {
  /// As the `Host` field contains it: without the scheme's own port.
  let host: String
  let path: String
  let query: String

  /// Nil if the text is not an http or https URL.
  init?(_ text: String) {
    let url = ParsedURL(text)
    guard url.isHTTP, let host = url.authority, !host.isEmpty else { return nil }
    let defaultPort = url.scheme == "https" ? ":443" : ":80"
    self.host = host.hasSuffix(defaultPort) ? String(host.dropLast(defaultPort.utf8.count)) : host
    self.path = url.path.isEmpty ? "/" : url.path
    self.query = url.query ?? ""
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
