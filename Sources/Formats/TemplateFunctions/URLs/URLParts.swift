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
    var rest = Substring(text)
    if let hash = rest.firstIndex(of: "#") {
      fragment = try decoded(rest[rest.utf8.index(after: hash)...])
      rest = rest[..<hash]
    }
    if rest.hasPrefix(":") { throw failure("missing protocol scheme") }
    if let colon = rest.firstIndex(of: ":"), Self.isScheme(rest[..<colon]) {
      scheme = rest[..<colon].lowercased()
      rest = rest[rest.utf8.index(after: colon)...]
    }
    if let mark = rest.firstIndex(of: "?") {
      query = String(rest[rest.utf8.index(after: mark)...])
      rest = rest[..<mark]
    }
    if !scheme.isEmpty, !rest.hasPrefix("/") {
      opaque = String(rest)
      return
    }
    if rest.hasPrefix("//") {
      rest = rest.dropFirst(2)
      let end = rest.firstIndex(of: "/") ?? rest.endIndex
      var authority = rest[..<end]
      rest = rest[end...]
      if let at = authority.lastIndex(of: "@") {
        userinfo = String(authority[..<at])
        authority = authority[authority.utf8.index(after: at)...]
      }
      if let invalid = authority.utf8.first(where: { " \"<>\\^`{|}".utf8.contains($0) }) {
        throw failure("invalid character \(GoQuote.quote([invalid])) in host name")
      }
      host = String(authority)
    }
    path = try decoded(rest)
  }

  private static func isScheme(_ text: Substring) -> Bool {
    guard let first = text.utf8.first, (first | 0x20) >= 97, (first | 0x20) <= 122 else { return false }
    return text.utf8.allSatisfy { byte in
      byte >= 48 && byte <= 57 || (byte | 0x20) >= 97 && (byte | 0x20) <= 122 || "+-.".utf8.contains(byte)
    }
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
      text += Self.escaped(path, keeping: "$&+,/:;=@")
    }
    if !query.isEmpty { text += "?" + query }
    if !fragment.isEmpty { text += "#" + Self.escaped(fragment, keeping: "$&+,/:;=?@!()*") }
    return text
  }

  private static func escaped(_ bytes: [UInt8], keeping kept: String) -> String {
    bytes.map { kept.utf8.contains($0) ? String(UnicodeScalar($0)) : escape($0) }.joined()
  }

  private static func escape(_ byte: UInt8) -> String {
    if byte < 0x80 { return PercentEncoding.encode(String(UnicodeScalar(byte))) }
    return "%" + Hex.encode([byte]).uppercased()
  }
}
