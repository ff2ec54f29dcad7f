package import IdentityTemplates
package import JSONText
package import Primitives

/// A template for claims: a JSON object that can contain `{{selector}}` in place of a value. A string that is
/// exactly one placeholder means the same, because programs that encode JSON cannot omit its quotes.
///
/// The template is parsed before any value is inserted. Values become nodes of the parsed tree and are escaped when it
/// is written, so they cannot change the structure, whatever characters they contain.
package struct ClaimsTemplate: Sendable, Equatable {
  package enum Malformed: Error, Sendable, Equatable {
    case unbalanced
    /// A placeholder that is only a part of a string.
    case quoted
    case unknownSelector(String)
    case tooLarge
    case notAnObject
    case json(JSONError)

    package var reason: String {
      switch self {
      case .unbalanced: "unbalanced templating characters"
      case .quoted: "a template parameter cannot be a part of a longer string"
      case .unknownSelector(let selector): "template value not found: \"\(selector)\""
      case .tooLarge: "the template is too large"
      case .notAnObject: "the template must be a JSON object"
      case .json(let error): "\(error)"
      }
    }
  }

  private indirect enum Node: Sendable, Equatable {
    case constant(JSONValue)
    case selector(ClaimSelector)
    case array([Node])
    case object([Member])
  }

  private struct Member: Sendable, Equatable {
    let name: String
    let value: Node
  }

  private static let maxTextBytes = 1 << 16
  private static let maxSelectors = 256

  private let members: [Member]
  /// Whether a placeholder is written as a string.
  package private(set) var hasQuotedPlaceholder: Bool = false

  /// An empty text is a template without claims.
  package init(_ text: String) throws(Malformed) {
    guard text.utf8.count <= Self.maxTextBytes else { throw .tooLarge }
    guard !text.isEmpty else {
      members = []
      return
    }
    let (json, selectors, hasQuoted) = try Self.extract(Array(text.utf8))
    hasQuotedPlaceholder = hasQuoted
    let value: JSONValue
    do { value = try JSONParser.parse(json) } catch { throw .json(error) }
    guard case .object(let members) = Self.node(value, selectors) else { throw .notAnObject }
    self.members = members
  }

  /// The names of the top-level claims.
  package var names: [String] { members.map(\.name) }

  package func claims(for subject: TemplateSubject, now: Timestamp) -> JSONObject {
    guard let object = Self.value(.object(members), subject, now).objectValue else { return [:] }
    return object
  }

  // MARK: Reading

  /// Replaces a placeholder while the JSON is parsed, followed by the index of the selector. It is a number, which
  /// cannot be a name in an object, so a placeholder can only be a value.
  private static let marker = Array("8141592653589793238462643383279502884197".utf8)

  private static func extract(
    _ text: [UInt8]
  ) throws(Malformed) -> (json: [UInt8], selectors: [ClaimSelector], hasQuoted: Bool) {
    if text.firstRange(of: marker) != nil { throw .tooLarge }
    var json: [UInt8] = []
    var selectors: [ClaimSelector] = []
    var isInString = false
    var stringStart = 0
    var hasQuoted = false
    var at = 0
    while at < text.count {
      let byte = text[at]
      let isOpening = byte == UInt8(ascii: "{") && at + 1 < text.count && text[at + 1] == UInt8(ascii: "{")
      if isOpening {
        if isInString && at != stringStart { throw .quoted }
        guard let end = text[(at + 2)...].firstRange(of: Array("}}".utf8)) else { throw .unbalanced }
        if isInString && text[end.upperBound...].first != UInt8(ascii: "\"") { throw .quoted }
        let name = String(decoding: text[(at + 2)..<end.lowerBound], as: UTF8.self)
        guard let selector = ClaimSelector(name) else { throw .unknownSelector(name) }
        guard selectors.count < maxSelectors else { throw .tooLarge }
        at = end.upperBound
        if isInString {
          // Both quotes are dropped.
          json.removeLast()
          at += 1
          isInString = false
          hasQuoted = true
        }
        json += [UInt8(ascii: " ")] + marker + Array("\(selectors.count) ".utf8)
        selectors.append(selector)
        continue
      }
      json.append(byte)
      at += 1
      if byte == UInt8(ascii: "\"") {
        isInString.toggle()
        stringStart = at
      } else if isInString && byte == UInt8(ascii: "\\") && at < text.count {
        json.append(text[at])
        at += 1
      }
    }
    return (json, selectors, hasQuoted)
  }

  private static func node(_ value: JSONValue, _ selectors: [ClaimSelector]) -> Node {
    switch value {
    case .number(let number):
      guard number.text.utf8.starts(with: marker), let index = Int(number.text.dropFirst(marker.count)),
        selectors.indices.contains(index)
      else { return .constant(value) }
      return .selector(selectors[index])
    case .array(let values): return .array(values.map { node($0, selectors) })
    case .object(let object):
      return .object(object.members.map { Member(name: $0.name, value: node($0.value, selectors)) })
    case .null, .bool, .string: return .constant(value)
    }
  }

  // MARK: Filling

  private static func value(_ node: Node, _ subject: TemplateSubject, _ now: Timestamp) -> JSONValue {
    switch node {
    case .constant(let value): value
    case .selector(let selector): selector.value(for: subject, now: now)
    case .array(let nodes): .array(nodes.map { value($0, subject, now) })
    case .object(let members):
      .object(JSONObject(members: members.map { .init(name: $0.name, value: value($0.value, subject, now)) }))
    }
  }
}
