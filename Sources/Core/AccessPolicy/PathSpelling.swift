internal import Primitives

/// Brings the paths of rules into the normal form of a request.
extension PolicyPath {
  private static let slash = UInt8(ascii: "/")

  var parts: (segments: [Segment], isOpen: Bool) {
    func split(_ bytes: [UInt8]) -> [Segment] {
      bytes.split(separator: Self.slash, omittingEmptySubsequences: false).map { .literal(Array($0)) }
    }
    switch self {
    case .exact(let bytes): return (split(bytes), false)
    case .prefix(let bytes): return (split(bytes), true)
    case .segments(let segments, let isOpen): return (segments, isOpen)
    }
  }

  private var endsWithSlash: Bool { !parts.isOpen && parts.segments.last == .literal([]) }

  /// False if no normal form can change the path.
  var isUnusual: Bool {
    endsWithSlash || Self.joined(parts.segments).contains { $0 >= 0x80 || (0x41...0x5A).contains($0) }
  }

  func normalized(for meaning: RequestMeaning) -> PolicyPath {
    var (segments, isOpen) = parts
    for index in meaning.caselessSegments where index < segments.count {
      guard case .literal(let bytes) = segments[index] else { continue }
      segments[index] = .literal(Array(String(decoding: bytes, as: UTF8.self).lowercased().utf8))
    }
    if meaning.slashIsOptional, endsWithSlash { segments.removeLast() }
    return PolicyPath(segments: segments, isOpen: isOpen)
  }

  init(segments: [Segment], isOpen: Bool) {
    if segments.contains(.any) {
      self = .segments(segments, isOpen: isOpen)
    } else {
      self = isOpen ? .prefix(Self.joined(segments)) : .exact(Self.joined(segments))
    }
  }

  /// For two rules that match the same request: whether they also match one path as they are written.
  func isSpelledLike(_ other: PolicyPath) -> Bool {
    let mine = parts
    let theirs = other.parts
    if !mine.isOpen, !theirs.isOpen, endsWithSlash != other.endsWithSlash { return false }
    return zip(mine.segments, theirs.segments).allSatisfy { pair in
      guard case .literal(let a) = pair.0, case .literal(let b) = pair.1 else { return true }
      return a.starts(with: b) || b.starts(with: a)
    }
  }

  /// One path that the rule matches.
  var sample: String {
    let segments = parts.segments.map { $0 == .any ? .literal([UInt8(ascii: "x")]) : $0 }
    return String(decoding: Self.joined(segments), as: UTF8.self) + (parts.isOpen ? "x" : "")
  }
}

extension CompiledACL {
  /// The rule that decides about a path, if rules can spell it in other ways.
  func rule(for operation: AccessOperation, path: String, spelledAs meaning: RequestMeaning) -> DecidingRule? {
    guard meaning.hasOtherSpellings, !unusual.isEmpty else { return rule(for: operation, path: path) }
    let meaning = meaning.prefixed(base)
    let bytes = self.bytes(path, of: operation)
    func matches(_ pattern: PolicyPath) -> Bool { pattern.matches(bytes, of: operation) }
    guard unusual.contains(where: { !matches($0) && matches($0.normalized(for: meaning)) }) else {
      return rule(for: operation, path: path)
    }
    var spellings: [PolicyPath: [DecidingRule]] = [:]
    for (written, permissions) in rules {
      let normal = written.normalized(for: meaning)
      if matches(normal) { spellings[normal, default: []].append(DecidingRule(written, permissions)) }
    }
    // Merging two spellings could grant what neither does, such as `sudo` from one for the capability of the other.
    let chosen = spellings.compactMapValues { $0.max { $0.isChosen(after: $1, for: operation) } }
    let normal = CompiledACL(chosen.mapValues(\.permissions), base: base)
    guard let found = normal.rule(for: operation, path: path), let best = chosen[normal.pattern(of: found, path: bytes)]
    else { return nil }
    if best.denies { return best }
    let pattern = self.pattern(of: best, path: bytes)
    let others: [DecidingRule] = spellings.values.joined().filter {
      !self.pattern(of: $0, path: bytes).isSpelledLike(pattern)
    }
    return others.filter(\.denies).max { $0.isChosen(after: $1, for: operation) }
      ?? (others + [found]).reduce(best) { $0.controlled(like: $1) }
  }
}

extension DecidingRule {
  /// Orders spellings of one path from the least to the most restrictive of those that have a say about the operation.
  fileprivate func isChosen(after other: DecidingRule, for operation: AccessOperation) -> Bool {
    func rank(_ rule: DecidingRule) -> [UInt8] {
      let capabilities = rule.permissions.capabilities
      let criteria = [
        rule.denies, capabilities.contains(CapabilitySet(operation)), rule.permissions.hasLimits,
        capabilities.contains(.sudo),
      ]
      guard case .written(let pattern) = rule.location else { return [] }
      return criteria.map { $0 ? 1 : 0 } + Array(pattern.policySyntax.utf8)
    }
    return rank(self).lexicographicallyPrecedes(rank(other))
  }
}
