internal import GoTemplate
internal import Primitives

/// A URL in parts, as Go's package net/url reads and writes them.
struct URLParts {
  private var scheme = ""
  private var opaque = ""
  /// Escaped.
  private var userinfo = ""
  private var host = ""
  /// Not escaped.
  private var path: [UInt8] = []
  private var query = ""
  private var fragment: [UInt8] = []

  // MARK: Reading

  init(parsing text: String) throws(TemplateError) {
    func failure(_ reason: String) -> TemplateError {
      TemplateError("unable to parse url: parse \(value: GoQuote.quote(text.utf8)): \(value: reason)")
    }
    func decoded(_ part: some StringProtocol) throws(TemplateError) -> [UInt8] {
      if let bytes = PercentEncoding.decodeBytes(Array(part.utf8)) { return bytes }
      let bytes = Array(part.utf8)
      let invalid = bytes.indices.first { index in
        bytes[index] == UInt8(ascii: "%")
          && (index + 2 >= bytes.count || Hex.value(bytes[index + 1]) == nil || Hex.value(bytes[index + 2]) == nil)
      }
      throw failure("invalid URL escape \(GoQuote.quote(bytes[(invalid ?? 0)...].prefix(3)))")
    }
    if text.utf8.contains(where: { $0 < 0x20 || $0 == 0x7F }) {
      throw failure("net/url: invalid control character in URL")
    }
    let url = ParsedURL(text)
    fragment = try decoded(url.fragment ?? "")
    if text.hasPrefix(":") { throw failure("missing protocol scheme") }
    scheme = url.scheme.lowercased()
    query = url.query ?? ""
    if !scheme.isEmpty, url.authority == nil, !url.path.hasPrefix("/") {
      opaque = url.path
      return
    }
    if scheme.isEmpty, url.path.utf8.prefix(while: { $0 != UInt8(ascii: "/") }).contains(UInt8(ascii: ":")) {
      throw failure("first path segment in URL cannot contain colon")
    }
    userinfo = url.userInfo ?? ""
    host = url.hostAndPort
    if let invalid = host.utf8.first(where: { " \"<>\\^`{|}".utf8.contains($0) }) {
      throw failure("invalid character \(GoQuote.quote([invalid])) in host name")
    }
    path = try decoded(url.path)
  }

  /// The host without its port and the brackets of an IPv6 address.
  private var hostname: String {
    if host.hasPrefix("["), let end = host.firstIndex(of: "]") { return String(host[..<end].dropFirst()) }
    return host.lastIndex(of: ":").map { String(host[..<$0]) } ?? host
  }

  var map: StringMap<TemplateValue> {
    [
      "scheme": .string(scheme), "opaque": .string(opaque), "userinfo": .string(userinfo), "host": .string(host),
      "hostname": .string(hostname), "path": .string(ByteString(path)), "query": .string(query),
      "fragment": .string(ByteString(fragment)),
    ]
  }

  // MARK: Writing

  init(_ map: TemplateMap, _ call: FunctionCall) throws(TemplateError) {
    func part(_ name: String) throws(TemplateError) -> ByteString {
      guard let value = map[name] else { return "" }
      guard case .string(let text) = value else {
        throw TemplateError("unable to parse \(name) key, must be of type string, but string found")
      }
      return text
    }
    scheme = try part("scheme").text
    opaque = try part("opaque").text
    userinfo = try part("userinfo").text
    host = try part("host").text
    path = try part("path").bytes
    query = try part("query").text
    fragment = try part("fragment").bytes
  }

  var text: String {
    var text = scheme.isEmpty ? "" : scheme + ":"
    if !opaque.isEmpty {
      text += opaque
    } else {
      if !host.isEmpty || !userinfo.isEmpty { text += "//" + (userinfo.isEmpty ? "" : userinfo + "@") + host }
      if !path.isEmpty, path.first != UInt8(ascii: "/"), !host.isEmpty { text += "/" }
      text += PercentEncoding.encode(path, keeping: "$&+,/:;=@")
    }
    if !query.isEmpty { text += "?" + query }
    if !fragment.isEmpty { text += "#" + PercentEncoding.encode(fragment, keeping: "$&+,/:;=?@!()*") }
    return text
  }
}
