internal import Primitives

/// Moves patterns between a namespace and its ancestors. A prefix is empty or ends with a slash.
extension PolicyPath {
  /// The prefix is literal, whatever characters it has.
  func prefixed(_ prefix: [UInt8]) -> PolicyPath {
    if prefix.isEmpty { return self }
    switch self {
    case .exact(let bytes): return .exact(prefix + bytes)
    case .prefix(let bytes): return .prefix(prefix + bytes)
    case .segments(let segments, let isOpen):
      let names: [Segment] = prefix.split(separator: UInt8(ascii: "/")).map { .literal(Array($0)) }
      return .segments(names + segments, isOpen: isOpen)
    }
  }

  /// The pattern for the rest of the paths that start with the prefix. Nil if it matches none of them.
  func relative(to prefix: [UInt8]) -> PolicyPath? {
    var rest = parts.segments[...]
    for name in prefix.split(separator: UInt8(ascii: "/")) {
      guard let segment = rest.popFirst() else { return nil }
      guard case .literal(let bytes) = segment else { continue }
      if rest.isEmpty, parts.isOpen { return name.starts(with: bytes) ? .prefix([]) : nil }
      if !name.elementsEqual(bytes) { return nil }
    }
    return rest.isEmpty ? nil : PolicyPath(segments: Array(rest), isOpen: parts.isOpen)
  }
}

extension RequestMeaning {
  /// With the positions in the path after it has got a prefix.
  func prefixed(_ prefix: [UInt8]) -> RequestMeaning {
    if prefix.isEmpty { return self }
    let depth = prefix.count { $0 == UInt8(ascii: "/") }
    var meaning = self
    meaning.caselessSegments = caselessSegments.map { $0 + depth }
    meaning.fixedBytes += prefix.count
    return meaning
  }

  /// For a comparison with the text of a rule in a namespace above.
  package func seenFromAbove(prefix: String) -> RequestMeaning {
    var meaning = prefixed(Array(prefix.utf8))
    func moved(_ other: OtherPath) -> OtherPath {
      OtherPath(prefix + other.path, meaning: other.meaning.seenFromAbove(prefix: prefix))
    }
    meaning.otherNames = otherNames.map(moved)
    meaning.otherPaths = otherPaths.map(moved)
    return meaning
  }
}

extension CompiledACL {
  /// The rules as the target namespace would write them, to show them. It omits those that another one overrides
  /// everywhere, because their priority came from the prefix.
  var relativeRules: [PolicyPath: Permissions] {
    var relative: [PolicyPath: Permissions] = [:]
    for (written, permissions) in rules {
      guard let pattern = written.relative(to: base) else { continue }
      if pattern.prefixed(base) == written || decidesSomewhere(written, pattern) { relative[pattern] = permissions }
    }
    return relative
  }

  /// Tries a path with such names and such a depth that only a rule for all paths of the pattern matches it.
  private func decidesSomewhere(_ written: PolicyPath, _ relative: PolicyPath) -> Bool {
    let names = relative.parts.segments.map { $0 == .any ? .literal([0]) : $0 }
    let end = relative.parts.isOpen ? String(repeating: "\0/", count: 64) : ""
    let path = String(decoding: PolicyPath.joined(names), as: UTF8.self) + end
    return rule(for: .read, path: path).map { pattern(of: $0, path: bytes(path, of: .read)) } == written
  }
}
