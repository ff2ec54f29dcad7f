internal import IdentityTemplates
internal import Primitives

/// The pattern of a rule's path. Paths are compared as bytes.
enum PolicyPath: Hashable, Sendable {
  enum Segment: Hashable, Sendable {
    /// `+`: exactly one segment, which can be empty.
    case any
    case literal([UInt8])
  }

  /// Matches only this path.
  case exact([UInt8])
  /// Matches all paths with this prefix (`…*`, stored without the star).
  case prefix([UInt8])
  /// Matches by segments. If the pattern is open (it ends in `*`), its last segment is a prefix of the rest of the
  /// path.
  case segments([Segment], isOpen: Bool)

  /// - Parameters:
  ///   - bytes: the path in a policy, with the values of its templates.
  ///   - isValue: which bytes come from values. There, `*` and `+` are not wildcards. Otherwise, users who choose a
  ///     name could extend a rule.
  init(_ bytes: [UInt8], isValue: [Bool] = []) {
    let isFromPolicy = { (i: Int) in i >= isValue.count || !isValue[i] }
    var range = bytes.indices
    if bytes.first == UInt8(ascii: "/"), isFromPolicy(0) { range = range.dropFirst() }
    let isOpen =
      !range.isEmpty && bytes[range.upperBound - 1] == UInt8(ascii: "*") && isFromPolicy(range.upperBound - 1)
    if isOpen { range = range.dropLast() }
    var segments: [Segment] = []
    var hasAny = false
    var start = range.lowerBound
    for end in range.lowerBound...range.upperBound {
      guard end == range.upperBound || bytes[end] == UInt8(ascii: "/") else { continue }
      // A plus before the final star would be "+*", which policies cannot contain.
      if end == start + 1, bytes[start] == UInt8(ascii: "+"), isFromPolicy(start) {
        segments.append(.any)
        hasAny = true
      } else {
        segments.append(.literal(Array(bytes[start..<end])))
      }
      start = end + 1
    }
    if hasAny {
      self = .segments(segments, isOpen: isOpen)
    } else {
      self = isOpen ? .prefix(Array(bytes[range])) : .exact(Array(bytes[range]))
    }
  }

  /// The path in resultant-acl: prefixes without their star, other patterns unchanged.
  var description: String {
    switch self {
    case .exact(let bytes), .prefix(let bytes): String(decoding: bytes, as: UTF8.self)
    case .segments(let segments, let isOpen):
      String(decoding: Self.joined(segments), as: UTF8.self) + (isOpen ? "*" : "")
    }
  }

  static func matches(_ segments: [Segment], isOpen: Bool, _ path: ArraySlice<UInt8>) -> Bool {
    var at = path.startIndex
    let last = segments.count - 1
    for (i, segment) in segments.enumerated() {
      if at > path.endIndex { return false }
      if i == last, isOpen, case .literal(let bytes) = segment { return path[at...].starts(with: bytes) }
      let end = path[at...].firstIndex(of: UInt8(ascii: "/")) ?? path.endIndex
      if case .literal(let bytes) = segment, !path[at..<end].elementsEqual(bytes) { return false }
      at = end + 1
    }
    // After the last segment, the path must be at its end.
    return at == path.endIndex + 1
  }

  func matches(_ path: ArraySlice<UInt8>) -> Bool {
    switch self {
    case .exact(let bytes): path.elementsEqual(bytes)
    case .prefix(let bytes): path.starts(with: bytes)
    case .segments(let segments, let isOpen): Self.matches(segments, isOpen: isOpen, path)
    }
  }

  /// A list also matches without its slash.
  func matches(_ path: [UInt8], of operation: AccessOperation) -> Bool {
    matches(path[...]) || (operation.listsNames && path.last == UInt8(ascii: "/") && matches(path.dropLast()))
  }

  /// Nil for exact paths, which always have priority.
  var precedence: Precedence? {
    switch self {
    case .exact: nil
    case .prefix(let bytes): Precedence(prefix: bytes)
    case .segments(let segments, let isOpen): Precedence(segments: segments, isOpen: isOpen)
    }
  }

  /// The path in the syntax of policies.
  var policySyntax: String {
    if case .prefix = self { return description + "*" }
    return description
  }

  static func joined(_ segments: [Segment]) -> [UInt8] {
    var out: [UInt8] = []
    for (i, segment) in segments.enumerated() {
      if i > 0 { out.append(UInt8(ascii: "/")) }
      switch segment {
      case .any: out.append(UInt8(ascii: "+"))
      case .literal(let bytes): out += bytes
      }
    }
    return out
  }
}

/// The precedence of a pattern. Of several patterns that match, the one with the greatest precedence decides. Exact
/// paths always have priority and need none.
struct Precedence: Comparable, Sendable {
  /// The number of bytes before the first wildcard.
  let firstWildcard: Int
  let isOpen: Bool
  let anySegments: Int
  let text: [UInt8]

  init(prefix: [UInt8]) {
    firstWildcard = prefix.count
    isOpen = true
    anySegments = 0
    text = prefix
  }

  init(segments: [PolicyPath.Segment], isOpen: Bool) {
    var before = 0
    for segment in segments {
      guard case .literal(let bytes) = segment else { break }
      before += bytes.count + 1
    }
    firstWildcard = before
    self.isOpen = isOpen
    anySegments = segments.count { $0 == .any }
    text = PolicyPath.joined(segments)
  }

  static func < (a: Precedence, b: Precedence) -> Bool {
    if a.firstWildcard != b.firstWildcard { return a.firstWildcard < b.firstWildcard }
    if a.isOpen != b.isOpen { return a.isOpen }
    if a.anySegments != b.anySegments { return a.anySegments > b.anySegments }
    if a.text.count != b.text.count { return a.text.count < b.text.count }
    return a.text.lexicographicallyPrecedes(b.text)
  }
}

/// A path from a policy, split at its `{{…}}` templates.
struct PathTemplate: Sendable, Equatable {
  enum Piece: Sendable, Equatable {
    case text([UInt8])
    case selector(String)
  }
  let pieces: [Piece]

  var isTemplated: Bool {
    pieces.contains { if case .selector = $0 { true } else { false } }
  }

  private init(pieces: [Piece]) { self.pieces = pieces }

  /// The path with each template as the text that it is written as.
  var asLiteral: PathTemplate {
    PathTemplate(
      pieces: pieces.map { if case .selector(let name) = $0 { .text(Array("{{\(name)}}".utf8)) } else { $0 } })
  }

  /// The path with a name in the place of each template.
  var sample: [UInt8] {
    pieces.flatMap { piece in
      switch piece {
      case .text(let bytes): bytes
      case .selector: [UInt8(ascii: "x")]
      }
    }
  }

  /// A template, and whether it stands between two slashes.
  struct Placement: Hashable {
    let selector: ByteKey
    let isSegment: Bool
  }

  /// All that decides whether a subject's values are empty or have slashes in the wrong place.
  var placements: [Placement] {
    let slash = UInt8(ascii: "/")
    return pieces.indices.compactMap { index in
      guard case .selector(let selector) = pieces[index] else { return nil }
      guard index > 0, index + 1 < pieces.count, case .text(let before) = pieces[index - 1],
        case .text(let after) = pieces[index + 1]
      else { return Placement(selector: ByteKey(selector), isSegment: false) }
      return Placement(selector: ByteKey(selector), isSegment: before.last == slash && after.first == slash)
    }
  }

  /// Whether a value is empty in a place where that changes the rest of the path, as in `{{…}}/*` or `home/{{…}}*`.
  /// Between two slashes it only gives a segment that nobody else has.
  func hasVanishingValue(of subject: TemplateSubject?) -> Bool {
    placements.contains { !$0.isSegment && subject?.value(of: $0.selector.string)?.isEmpty == true }
  }

  func hasUnexpectedSlash(of subject: TemplateSubject?) -> Bool {
    pieces.contains { piece in
      guard case .selector(let selector) = piece, !TemplateSubject.isPath(selector) else { return false }
      return subject?.value(of: selector)?.utf8.contains(UInt8(ascii: "/")) == true
    }
  }

  /// The text before the first template or wildcard.
  var literalPrefix: [UInt8] {
    guard case .text(let bytes)? = pieces.first else { return [] }
    let text = bytes.dropFirst(bytes.first == UInt8(ascii: "/") ? 1 : 0)
    return Array(text.prefix { $0 != UInt8(ascii: "+") && $0 != UInt8(ascii: "*") })
  }

  /// Nil if the braces are unbalanced. Selectors are not validated; unknown ones have no value.
  init?(_ path: String) {
    var pieces: [Piece] = []
    var rest = Array(path.utf8)[...]
    func find(_ brace: UInt8, in bytes: ArraySlice<UInt8>) -> Int? {
      var i = bytes.startIndex
      while i + 1 < bytes.endIndex {
        if bytes[i] == brace, bytes[i + 1] == brace { return i }
        i += 1
      }
      return nil
    }
    while let open = find(UInt8(ascii: "{"), in: rest) {
      let literal = rest[..<open]
      if find(UInt8(ascii: "}"), in: literal) != nil { return nil }
      let inner = rest[(open + 2)...]
      guard let close = find(UInt8(ascii: "}"), in: inner) else { return nil }
      let selector = inner[..<close]
      if find(UInt8(ascii: "{"), in: selector) != nil { return nil }
      if !literal.isEmpty { pieces.append(.text(Array(literal))) }
      let blank = { (c: UInt8) in c == 0x20 || (9...13).contains(c) }
      let trimmed = selector.drop(while: blank).reversed().drop(while: blank).reversed()
      pieces.append(.selector(String(decoding: Array(trimmed), as: UTF8.self)))
      rest = inner[(close + 2)...]
    }
    if find(UInt8(ascii: "}"), in: rest) != nil { return nil }
    if !rest.isEmpty { pieces.append(.text(Array(rest))) }
    self.pieces = pieces
  }

  /// The path with the subject's values; nil if a selector has no value.
  func resolved(_ subject: TemplateSubject?) -> PolicyPath? {
    var bytes: [UInt8] = []
    var isValue: [Bool] = []
    for piece in pieces {
      switch piece {
      case .text(let text):
        bytes += text
        isValue += repeatElement(false, count: text.count)
      case .selector(let selector):
        guard let value = subject?.value(of: selector) else { return nil }
        bytes += Array(value.utf8)
        isValue += repeatElement(true, count: value.utf8.count)
      }
    }
    return PolicyPath(bytes, isValue: isValue)
  }
}
