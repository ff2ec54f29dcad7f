internal import JSONText
internal import Primitives

/// The rules for a request's parameters. Names are in lower case.
struct ParameterRules: Sendable, Equatable {
  /// Names with their allowed values. An empty list allows any value, and the name `*` matches any name.
  var allowed: StringMap<[JSONValue]> = [:]
  var denied: StringMap<[JSONValue]> = [:]
  var required: [String] = []

  var isEmpty: Bool { allowed.isEmpty && denied.isEmpty && required.isEmpty }

  /// Combines two rules for the same path: the union of names and values. Any value in one rule means any value.
  mutating func join(_ other: ParameterRules) {
    let join = { (a: [JSONValue], b: [JSONValue]) in a.isEmpty || b.isEmpty ? [] : a + b }
    allowed.merge(other.allowed, uniquingKeysWith: join)
    denied.merge(other.denied, uniquingKeysWith: join)
    var seen = StringSet(required)
    required += other.required.filter { seen.insert($0).inserted }
  }

  /// The parameters that the rules name, sorted.
  var names: [String] { StringSet(Array(allowed.keys) + Array(denied.keys) + required).sorted() }

  /// The first rule that the parameters violate; nil if they violate none.
  func refusal(_ parameters: JSONObject, _ declarations: (any ParameterDeclarations)?) -> DenialReason? {
    if isEmpty { return nil }
    var inner = declarations?.valuesInPath ?? []
    inner += parameters.members.filter { declarations?.parameter($0.name)?.holdsFields == true }.flatMap {
      ($0.value.arrayValue ?? [$0.value]).flatMap { $0.objectValue?.members ?? [] }
    }
    if let name = excess(in: parameters.members + inner, declarations) { return .tooManyValues(name) }
    for name in required {
      guard let value = parameters[name] else { return .missingParameter(name) }
      guard let declared = declarations?.parameter(name) else { continue }
      let winner = declared.currentName.flatMap { parameters[$0] }
      if declared.isEmpty(value) || winner.map(declared.isEmpty) == true { return .missingParameter(name) }
      for batch in parameters.members where declarations?.parameter(batch.name)?.fieldsOfItems.contains(name) == true {
        let values = batch.value.arrayValue?.map { $0.objectValue?[name] ?? .null } ?? []
        if values.contains(where: declared.isEmpty) { return .missingParameter(name) }
      }
    }
    if denied["*"] != nil, let first = parameters.members.first { return .deniedParameter(first.name) }
    for member in parameters.members + inner {
      if let refusal = denial(of: member, declarations?.parameter(member.name)) { return refusal }
    }
    if allowed.isEmpty { return nil }
    for member in parameters.members {
      if allowed["*"] == nil, allowed[member.name.lowercased()] == nil { return .unlistedParameter(member.name) }
      if !isListed(member, declarations?.parameter(member.name)) { return .unlistedValue(member.name) }
    }
    return inner.first { !isListed($0, declarations?.parameter($0.name)) }.map { .unlistedValue($0.name) }
  }

  private func denial(of member: JSONObject.Member, _ declared: DeclaredParameter?) -> DenialReason? {
    let name = member.name.lowercased()
    for spelling in [name] + (declared?.synonyms ?? []) {
      guard let values = denied[spelling] else { continue }
      if values.isEmpty {
        // Authors deny an older name, so that their rules for the current one cannot be bypassed.
        if spelling == name || allowed[name] == nil && denied[name] == nil && !required.contains(name) {
          return .deniedParameter(member.name)
        }
      } else if declared?.isDenied(member.value, values) ?? Self.isDenied(member.value, values) {
        return .deniedValue(member.name)
      }
    }
    return nil
  }

  /// True also if the rules do not limit the parameter's values.
  private func isListed(_ member: JSONObject.Member, _ declared: DeclaredParameter?) -> Bool {
    let lists = allowed[member.name.lowercased()].map { [$0] } ?? declared?.synonyms.compactMap { allowed[$0] } ?? []
    return lists.allSatisfy {
      $0.isEmpty || declared?.isAllowed(member.value, within: $0) ?? Self.isAllowed(member.value, within: $0)
    }
  }

  // MARK: Values without a type

  /// Whether the allowed values match the whole value, or each element of a list or comma-separated string.
  static func isAllowed(_ value: JSONValue, within values: [JSONValue]) -> Bool {
    let isMatch = matcher(values)
    if isMatch(value) { return true }
    guard let parts = parts(value) else { return false }
    return parts.allSatisfy(isMatch)
  }

  /// Whether a denied value matches the whole value, or any element of a list or comma-separated string.
  static func isDenied(_ value: JSONValue, _ values: [JSONValue]) -> Bool {
    let isMatch = matcher(values)
    if isMatch(value) { return true }
    guard let parts = parts(value) else { return false }
    return parts.contains(where: isMatch)
  }

  /// Nil unless the pattern matches exactly one text.
  static func literal(_ pattern: JSONValue) -> String? {
    pattern.stringValue.flatMap { $0.hasPrefix("*") || $0.hasSuffix("*") ? nil : $0 }
  }

  private static func matcher(_ patterns: [JSONValue]) -> (JSONValue) -> Bool {
    let texts = StringSet(patterns.compactMap(literal))
    let others = patterns.filter { literal($0) == nil }
    return { value in value.stringValue.map(texts.contains) == true || others.contains { matches(value, $0) } }
  }

  private static func parts(_ value: JSONValue) -> [JSONValue]? {
    switch value {
    case .array(let elements): elements
    case .string(let text):
      text.utf8.isEmpty
        ? []
        : text.utf8.split(separator: UInt8(ascii: ","), omittingEmptySubsequences: false).map {
          .string(Substring($0).trimmingASCIIWhitespace())
        }
    default: nil
    }
  }

  static func matches(_ value: JSONValue, _ pattern: JSONValue) -> Bool {
    if case .string(let text) = value, case .string(let glob) = pattern { return matches(text, glob: glob) }
    return equals(value, pattern)
  }

  /// Numbers are never equal, as in Vault, where numbers in requests and in policies have different types.
  private static func equals(_ a: JSONValue, _ b: JSONValue) -> Bool {
    switch (a, b) {
    case (.null, .null): true
    case (.bool(let a), .bool(let b)): a == b
    case (.string(let a), .string(let b)): a.utf8.elementsEqual(b.utf8)
    case (.array(let a), .array(let b)): a.count == b.count && zip(a, b).allSatisfy { equals($0, $1) }
    case (.object(let a), .object(let b)):
      a.count == b.count && a.members.allSatisfy { member in b[member.name].map { equals(member.value, $0) } ?? false }
    default: false
    }
  }

  /// A star at the start or end matches any text. A single star matches only itself.
  static func matches(_ text: String, glob: String) -> Bool {
    let text = Array(text.utf8)
    var inner = Array(glob.utf8)[...]
    guard inner.count > 1 else { return text.elementsEqual(inner) }
    let star = UInt8(ascii: "*")
    let matchesAnyPrefix = inner.first == star
    let matchesAnySuffix = inner.last == star
    if matchesAnyPrefix { inner = inner.dropFirst() }
    if matchesAnySuffix { inner = inner.dropLast() }
    switch (matchesAnyPrefix, matchesAnySuffix) {
    case (false, false): return text.elementsEqual(inner)
    case (true, false): return text.count >= inner.count && text.suffix(inner.count).elementsEqual(inner)
    case (false, true): return text.starts(with: inner)
    case (true, true):
      guard let first = inner.first else { return true }
      guard text.count >= inner.count else { return false }
      return (0...(text.count - inner.count)).contains { text[$0] == first && text[$0...].starts(with: inner) }
    }
  }
}
