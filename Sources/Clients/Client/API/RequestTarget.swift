internal import Primitives

/// Escapes what a person typed into a request's target (RFC 3986, sections 3.3 and 3.4).
package enum RequestTarget {
  /// The path below `/v1`, with doubled slashes and dot segments gone, as the clients of this API send it.
  package static func path(_ path: String, base: String = "") -> String {
    base + "/v1/" + PercentEncoding.encode(cleaned(path), keeping: "$&+,/:;=@")
  }

  /// That path as policies see it.
  static func cleaned(_ path: String) -> String {
    var segments: [Substring] = []
    for segment in path.split(separator: "/") where segment != "." {
      if segment == ".." { _ = segments.popLast() } else { segments.append(segment) }
    }
    return segments.joined(separator: "/")
  }

  /// `a=b&c=d`, in the order given.
  package static func query(_ items: [(name: String, value: String)]) -> String {
    items.map { form($0.name) + "=" + form($0.value) }.joined(separator: "&")
  }

  private static func form(_ text: String) -> String {
    PercentEncoding.encode(text, keeping: " ").replacing(" ", with: "+")
  }
}
