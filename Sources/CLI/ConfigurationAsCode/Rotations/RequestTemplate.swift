package import HTTPClientAPI
package import JSONText
internal import Primitives

/// The template of the HTTP request for one step of a declared rotation. Values of placeholders are escaped or refused
/// according to their position, so none can change the host or the structure of the request.
package struct RequestTemplate: Sendable {
  private typealias Named = [(name: String, value: TextPattern)]

  private static let known: [String] = ["basic_auth", "expect", "form", "headers", "json", "method", "path", "take"]
  private static let ownHeaders: StringSet = ["host", "content-length", "transfer-encoding", "connection"]

  private let method: String
  private let path: TextPattern
  private let headers: Named
  private let form: Named
  private let basicAuth: Named
  private let json: JSONValue?
  private let patterns: [TextPattern]
  /// The values to extract from the response, each with its name and its JSON pointer.
  package let taken: [(name: String, pointer: String)]
  /// The values that a response must contain to count as a success, keyed by JSON pointer.
  package let expected: JSONObject

  init(_ fields: JSONObject) throws(ConfigurationFileError) {
    func texts(_ name: String) throws(ConfigurationFileError) -> [(String, String)] {
      guard let map = (fields[name] ?? [:]).objectValue, map.members.allSatisfy({ $0.value.stringValue != nil }) else {
        throw ConfigurationFileError("\"\(name)\" must be a map of strings")
      }
      return map.members.map { ($0.name, $0.value.stringValue ?? "") }
    }
    func named(_ name: String) throws(ConfigurationFileError) -> Named {
      try texts(name).map { pair throws(ConfigurationFileError) in (pair.0, try TextPattern(pair.1)) }
    }
    if let other = fields.names.first(where: { !Self.known.contains($0) }) {
      throw ConfigurationFileError("a step has no field \"\(other)\". It has \(Self.known.joined(separator: ", "))")
    }
    guard let text = fields["path"]?.stringValue, text.hasPrefix("/") else {
      throw ConfigurationFileError("a step needs a \"path\" that begins with a slash")
    }
    guard let expected = (fields["expect"] ?? [:]).objectValue else {
      throw ConfigurationFileError("\"expect\" must be a map")
    }
    self.expected = expected
    taken = try texts("take")
    path = try TextPattern(text)
    json = fields["json"]
    headers = try named("headers")
    form = try named("form")
    basicAuth = try named("basic_auth").sorted { $1.name < $0.name }
    let hasBody = fields["json"] != nil || fields["form"] != nil
    method = (fields["method"] ?? (hasBody ? "POST" : "GET")).stringValue ?? ""
    var patterns: [TextPattern] = [path] + (headers + form + basicAuth).map(\.value)
    _ = try Self.mapStrings(in: json ?? .null) { text throws(ConfigurationFileError) in
      patterns.append(try TextPattern(text))
      return text
    }
    self.patterns = patterns
    if let validationError { throw ConfigurationFileError(validationError) }
  }

  private var validationError: String? {
    if !["GET", "POST", "PUT", "PATCH", "DELETE"].contains(method) {
      return "\"method\" must be GET, POST, PUT, PATCH or DELETE"
    }
    if json != nil, !form.isEmpty { return "a step has either \"json\" or \"form\"" }
    if json?.stringValue != nil { return "\"json\" must be a map or a list, not a string" }
    if ![[], ["username", "password"]].contains(basicAuth.map(\.name)) {
      return "\"basic_auth\" needs username and password"
    }
    if !(taken.map(\.pointer) + expected.names).allSatisfy({ $0.hasPrefix("/") }) {
      return "a place in the response is a JSON pointer, such as /result/id"
    }
    return headers.first { Self.ownHeaders.contains($0.name.lowercased()) }.map {
      "a step cannot set the header \($0.name)"
    }
  }

  package func names(in source: TextPattern.Source) -> [String] {
    patterns.flatMap(\.placeholders).filter { $0.source == source }.map(\.name)
  }

  /// Whether the request looks like a login with a password, of which a few failed ones can lock an account.
  package var sendsValueAsPassword: Bool {
    let isBasicAuth = basicAuth.contains { $0.value.placeholders.contains { $0.source == .value } }
    let labels = names(in: .value) + (headers + form).map(\.name) + Self.memberNames(in: json ?? .null)
    return isBasicAuth || labels.contains { label in ["pass", "pwd"].contains { label.lowercased().contains($0) } }
  }

  private static func memberNames(in value: JSONValue) -> [String] {
    (value.objectValue?.members ?? []).flatMap { [$0.name] + memberNames(in: $0.value) }
      + (value.arrayValue ?? []).flatMap(memberNames)
  }

  package func request(to host: String, _ lookup: TextPattern.Lookup) throws(ConfigurationFileError) -> OutboundRequest
  {
    // Refuse an empty value, `.` and `..` in the URL path: the request would go to the containing path or above it.
    let target = try path.filled(lookup) { ["", ".", ".."].contains($0) ? nil : PercentEncoding.encode($0) }
    var request = OutboundRequest(method, "https://" + host + target)
    for (name, value) in headers {
      request.headers.append(
        (name, try value.filled(lookup) { $0.containsByte { $0 < 0x20 || $0 == 0x7F } ? nil : $0 }))
    }
    if let username = basicAuth.first?.value, let password = basicAuth.last?.value {
      let pair =
        try username.filled(lookup) { $0.utf8.contains(UInt8(ascii: ":")) ? nil : $0 } + ":" + password.filled(lookup)
      request.headers.append(("Authorization", "Basic " + Base64.encode(Array(pair.utf8))))
    }
    guard let (type, body) = try body(lookup) else { return request }
    request.body = body
    if !headers.contains(where: { $0.name.lowercased() == "content-type" }) {
      request.headers.append(("Content-Type", type))
    }
    return request
  }

  private func body(_ lookup: TextPattern.Lookup) throws(ConfigurationFileError) -> (type: String, bytes: [UInt8])? {
    if let json {
      let value = try Self.mapStrings(in: json) { text throws(ConfigurationFileError) in
        try TextPattern(text).filled(lookup)
      }
      return ("application/json", JSONText(value).bytes)
    }
    let pairs = try form.map { field throws(ConfigurationFileError) in
      PercentEncoding.encode(field.name) + "=" + PercentEncoding.encode(try field.value.filled(lookup))
    }
    return pairs.isEmpty ? nil : ("application/x-www-form-urlencoded", Array(pairs.joined(separator: "&").utf8))
  }

  private static func mapStrings(
    in value: JSONValue, _ change: (String) throws(ConfigurationFileError) -> String
  ) throws(ConfigurationFileError) -> JSONValue {
    switch value {
    case .string(let text): return .string(try change(text))
    case .array(var items):
      for index in items.indices { items[index] = try mapStrings(in: items[index], change) }
      return .array(items)
    case .object(var object):
      for member in object.members { object[member.name] = try mapStrings(in: member.value, change) }
      return .object(object)
    default: return value
    }
  }
}
