package import JSONText
internal import Primitives

/// The fields of a route.
package protocol ParameterDeclarations: AnyObject, Sendable {
  /// Nil if the route does not declare the field.
  func parameter(_ name: String) -> DeclaredParameter?
  /// Values in the path that set the same thing as a field.
  var valuesInPath: [JSONObject.Member] { get }
}

/// A field with a type. Rules compare the value that the handler gets, not the way in which a client wrote it.
package struct DeclaredParameter: Sendable {
  package enum Shape: Sendable {
    /// A boolean, a number or a duration.
    case single
    /// Handlers may split it at commas.
    case text
    case freeText
    /// The elements of a map are `key=value`.
    case list
    /// Any JSON. It is compared as it is written.
    case untyped
  }

  private let shape: Shape
  /// All other fields that set the same thing.
  let synonyms: [String]
  /// The synonym that wins if a request has both.
  let currentName: String?
  let holdsFields: Bool
  /// The fields that each item of a batch has for itself.
  let fieldsOfItems: [String]
  /// Clients send empty texts for what they leave out. But for a stored object, one would erase a restriction.
  private let ignoresEmptyText: Bool
  /// Nil if the value does not have the type.
  private let convert: @Sendable (JSONValue) -> JSONValue?

  package init(
    _ shape: Shape, synonyms: [String] = [], currentName: String? = nil, holdsFields: Bool = false,
    fieldsOfItems: [String] = [], ignoresEmptyText: Bool = false,
    convert: @escaping @Sendable (JSONValue) -> JSONValue?
  ) {
    self.shape = shape
    self.synonyms = synonyms
    self.currentName = currentName
    self.holdsFields = holdsFields
    self.fieldsOfItems = fieldsOfItems
    self.ignoresEmptyText = ignoresEmptyText
    self.convert = convert
  }

  func isEmpty(_ raw: JSONValue) -> Bool {
    func isBlank(_ value: JSONValue) -> Bool {
      value.isNull || value.stringValue?.trimmingWhitespace().isEmpty == true || value.objectValue?.isEmpty == true
        || value.arrayValue?.allSatisfy(isBlank) == true
    }
    return isBlank(raw) || convert(raw).map(isBlank) == true
      || (shape == .text && raw.stringValue.map { Self.parts($0).allSatisfy(\.isEmpty) } == true)
  }

  func isAllowed(_ raw: JSONValue, within patterns: [JSONValue]) -> Bool {
    if shape == .untyped, isEmpty(raw) { return patterns.contains(where: isEmpty) }
    if raw == "", ignoresEmptyText, shape == .text || shape == .freeText { return true }
    // A value of another type gets no further than the handler's check of types.
    guard shape != .untyped, let value = convert(raw) else { return ParameterRules.isAllowed(raw, within: patterns) }
    let converted = patterns.compactMap(convert)
    if converted.contains(where: { Self.equals($0, value) }) { return true }
    switch shape {
    case .single, .untyped: return matchesGlob(raw, patterns)
    case .freeText: return converted.contains { ParameterRules.matches(value, $0) }
    case .text:
      if converted.contains(where: { Self.matchesOne(value, $0) }) { return true }
      return Self.parts(value.stringValue ?? "").allSatisfy { part in
        converted.contains { Self.matchesOne(.string(part), $0) }
      }
    case .list:
      // A list in a rule allows only that whole list.
      let single = patterns.filter { $0.arrayValue == nil }.compactMap { convert($0)?.arrayValue }.filter {
        $0.count == 1
      }
      guard let elements = value.arrayValue, !elements.isEmpty else { return false }
      return elements.allSatisfy { element in single.joined().contains { Self.matchesOne(element, $0) } }
    }
  }

  /// An ambiguous value is denied: handlers may ignore case and blanks, split at commas, or read a duration or base64.
  func isDenied(_ raw: JSONValue, _ patterns: [JSONValue]) -> Bool {
    if ParameterRules.isDenied(raw, patterns) { return true }
    guard shape != .untyped, let value = convert(raw) else { return false }
    let converted = patterns.compactMap(convert)
    if converted.contains(where: { Self.equals($0, value) }) { return true }
    var elements = value.arrayValue ?? [value]
    if shape != .freeText { elements += elements.compactMap(\.stringValue).flatMap(Self.parts).map { .string($0) } }
    return converted.contains { pattern in
      let needed = pattern.arrayValue ?? [pattern]
      return !needed.isEmpty && needed.allSatisfy { part in elements.contains { Self.resembles($0, part) } }
    }
  }

  /// A pattern such as `*h` is not a duration, so it is compared with the text that the client wrote.
  private func matchesGlob(_ raw: JSONValue, _ patterns: [JSONValue]) -> Bool {
    patterns.contains { convert($0) == nil && ParameterRules.matches(raw, $0) }
  }

  /// Compares texts by their bytes.
  private static func equals(_ a: JSONValue, _ b: JSONValue) -> Bool { JSONText(a).bytes == JSONText(b).bytes }

  private static func parts(_ text: String) -> [String] {
    text.utf8.split(separator: UInt8(ascii: ","), omittingEmptySubsequences: false).map {
      Substring($0).trimmingWhitespace()
    }
  }

  /// A star does not match a comma, so it cannot take in a second value.
  private static func matchesOne(_ value: JSONValue, _ pattern: JSONValue) -> Bool {
    func commas(_ value: JSONValue) -> Int { value.stringValue?.utf8.count { $0 == UInt8(ascii: ",") } ?? 0 }
    return commas(value) == commas(pattern) && (equals(value, pattern) || ParameterRules.matches(value, pattern))
  }

  private static func resembles(_ value: JSONValue, _ pattern: JSONValue) -> Bool {
    guard let text = value.stringValue?.trimmingWhitespace(), let glob = pattern.stringValue?.trimmingWhitespace()
    else { return equals(value, pattern) }
    if let span = TimeSpan(api: text), span == TimeSpan(api: glob) { return true }
    if let bytes = try? Base64.decode(text, strayBits: true), bytes == (try? Base64.decode(glob, strayBits: true)) {
      return true
    }
    return ParameterRules.matches(text.lowercased(), glob: glob.lowercased())
  }
}
