internal import HTTPServer
internal import Primitives

/// The path and query of a client's request, in parts. The proxy examines these parts and makes its own request from
/// them, so the HTTP client finds nothing to resolve or to drop.
struct ProxyTarget {
  /// Escaped, and without dot segments.
  private var segments: [String] = []
  private let query: String
  /// The names of the path in the form that the most lenient server would read.
  private var names: [String] = []

  /// Nil for anything but a path that stays below the server's address.
  init?(_ request: HTTPRequest) {
    let slash = UInt8(ascii: "/")
    let fragment = UInt8(ascii: "#")
    // The response to TRACE is the request, with its token.
    guard !["CONNECT", "TRACE"].contains(request.method.uppercased()), request.path.utf8.first == slash,
      !request.path.utf8.contains(fragment), !request.query.utf8.contains(fragment)
    else { return nil }
    query = Self.escaped(request.query.utf8, leaving: "/?[]")
    for segment in request.path.utf8.dropFirst().split(separator: slash, omittingEmptySubsequences: false) {
      let decoded = PercentEncoding.decodeBytes(segment) ?? Array(segment)
      if decoded == Array(".".utf8) { continue }
      if decoded == Array("..".utf8) {
        guard segments.popLast() != nil else { return nil }
        continue
      }
      // A gateway could resolve these after the proxy has looked.
      if decoded.split(separator: slash).contains(where: { $0.elementsEqual("..".utf8) }) { return nil }
      segments.append(Self.escaped(segment, leaving: ""))
    }
    for segment in segments {
      let parts = (PercentEncoding.decodeBytes(segment.utf8[...]) ?? Array(segment.utf8)).split(separator: slash)
      names += parts.map { String(decoding: $0, as: UTF8.self).trimmingWhitespace().lowercased() }
    }
    names.removeAll { $0.isEmpty || $0 == "." }
  }

  var text: String { "/" + segments.joined(separator: "/") + (query.isEmpty ? "" : "?" + query) }

  /// Other paths of the server's address can belong to other programs.
  var isAPI: Bool { segments.first { !$0.isEmpty } == "v1" }

  /// Whether the response contains the token of the request.
  var describesToken: Bool {
    ["lookup-self", "lookup", "renew-self", "renew"].contains { mayReach(["auth", "token", $0]) }
  }

  /// Whether the request hands in a credential that works only once.
  var spendsCredential: Bool {
    [["sys", "wrapping", "unwrap"], ["sys", "mfa", "validate"], ["oidc", "callback"]].contains(where: mayReach)
  }

  var isMetrics: Bool { ends(with: ["sys", "metrics"]) }

  /// A namespace can come before the path, and one in a header can have its first segments.
  private func mayReach(_ route: [String]) -> Bool {
    let end = names.dropFirst().suffix(route.count)
    return !end.isEmpty && route.suffix(end.count).elementsEqual(end)
  }

  private func ends(with end: [String]) -> Bool { names.suffix(end.count).elementsEqual(end) }

  /// Escapes what RFC 3986 does not allow in a segment. Escapes that are there stay.
  private static func escaped(_ bytes: some Sequence<UInt8>, leaving others: String) -> String {
    PercentEncoding.encode(bytes, keeping: "!$&'()*+,;=:@%" + others)
  }
}
