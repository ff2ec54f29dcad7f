internal import Primitives

/// Formats HCL: an indent of two spaces, one item on each line, and aligned `=` in adjacent lines. Comments are
/// preserved.
package enum HCLFormatter {
  /// Throws if the text is not HCL, for example because it is JSON.
  package static func format(_ text: String, limits: HCLLimits = .default) throws(HCLError) -> String {
    _ = try HCLParser.parse(hcl: text, limits: limits)
    var outline = HCLOutline(text)
    let entries = try outline.entries(until: .endOfText)
    var layout = HCLLayout()
    layout.entries(entries, depth: 0)
    return layout.text
  }
}

/// A syntax tree that preserves comments and the spelling of values.
struct HCLOutline {
  indirect enum Value {
    case literal(String)
    case list([Element])
    case object([Entry])
  }

  struct Element {
    var leadingComments: [String] = []
    /// Nil for comments after the last element.
    var value: Value?
    var trailingComment: String?
  }

  struct Entry {
    /// The comments directly above. If `value` is nil, the entry consists only of these.
    var leadingComments: [String]
    var head: String
    var isAssigned: Bool
    var value: Value?
    var trailingComment: String?
    var firstLine: Int
    var lastLine: Int
  }

  private var scanner: HCLScanner
  private var peeked: HCLToken?
  /// The last line of the previous token.
  private var line = 1

  init(_ text: String) { scanner = HCLScanner(text) }

  mutating func entries(until end: HCLTokenKind) throws(HCLError) -> [Entry] {
    var out: [Entry] = []
    var comments: [HCLToken] = []
    func commentEntry(_ comments: [HCLToken]) -> Entry? {
      guard let first = comments.first, let last = comments.last else { return nil }
      return Entry(
        leadingComments: comments.map { Self.clean($0.text) }, head: "", isAssigned: false, firstLine: first.start.line,
        lastLine: last.endLine)
    }
    while true {
      let token = try next()
      switch token.kind {
      case end, .endOfText:
        if let entry = commentEntry(comments) { out.append(entry) }
        return out
      case .comma: continue
      case .comment:
        if let last = comments.last, token.start.line > last.endLine + 1 {
          if let entry = commentEntry(comments) { out.append(entry) }
          comments = []
        }
        comments.append(token)
      default:
        if let last = comments.last, token.start.line > last.endLine + 1 {
          if let entry = commentEntry(comments) { out.append(entry) }
          comments = []
        }
        var entry = try entry(token)
        entry.leadingComments = comments.map { Self.clean($0.text) } + entry.leadingComments
        entry.firstLine = comments.first?.start.line ?? entry.firstLine
        comments = []
        entry.trailingComment = try readTrailingComment()
        out.append(entry)
      }
    }
  }

  private mutating func entry(_ first: HCLToken) throws(HCLError) -> Entry {
    var keys: [String] = []
    var inner: [String] = []
    var token = first
    while token.kind != .assign && token.kind != .objectStart {
      switch token.kind {
      case .comment: inner.append(Self.clean(token.text))
      case .identifier, .string: keys.append(token.text)
      default: throw token.error("unexpected \(token.kind.rawValue)")
      }
      token = try next()
    }
    let isAssigned = token.kind == .assign
    if isAssigned {
      token = try next()
      while token.kind == .comment {
        inner.append(Self.clean(token.text))
        token = try next()
      }
    }
    let value = try value(token)
    // Comments between key and value move to the lines above.
    return Entry(
      leadingComments: inner, head: keys.joined(separator: " "), isAssigned: isAssigned, value: value,
      firstLine: first.start.line, lastLine: line)
  }

  private mutating func value(_ token: HCLToken) throws(HCLError) -> Value {
    switch token.kind {
    case .objectStart: return .object(try entries(until: .objectEnd))
    case .listStart: return .list(try elements(token))
    default: return .literal(token.text)
    }
  }

  private mutating func elements(_ bracket: HCLToken) throws(HCLError) -> [Element] {
    var out: [Element] = []
    var comments: [String] = []
    while true {
      let token = try next()
      switch token.kind {
      case .listEnd, .endOfText:
        if !comments.isEmpty { out.append(Element(leadingComments: comments)) }
        return out
      case .comma:
        if let comment = try readTrailingComment(), let last = out.indices.last {
          out[last].trailingComment = out[last].trailingComment.map { "\($0) \(comment)" } ?? comment
        }
      case .comment: comments.append(Self.clean(token.text))
      default:
        var element = Element(leadingComments: comments)
        comments = []
        // An empty comment marks a line break before the first element, so the layout preserves it.
        if token.start.line > bracket.start.line, element.leadingComments.isEmpty, out.isEmpty {
          element.leadingComments = [""]
        }
        element.value = try value(token)
        element.trailingComment = try readTrailingComment()
        out.append(element)
      }
    }
  }

  /// A comment that starts on the last line of the previous token.
  private mutating func readTrailingComment() throws(HCLError) -> String? {
    let token = try scan()
    if token.kind == .comment, token.start.line == line, !token.text.contains("\n") {
      line = token.endLine
      return Self.clean(token.text)
    }
    peeked = token
    return nil
  }

  private mutating func scan() throws(HCLError) -> HCLToken {
    if let token = peeked {
      peeked = nil
      return token
    }
    return try scanner.next()
  }

  private mutating func next() throws(HCLError) -> HCLToken {
    let token = try scan()
    line = token.endLine
    return token
  }

  private static func clean(_ comment: String) -> String {
    comment.split(separator: "\n", omittingEmptySubsequences: false).map { line in
      var line = line.unicodeScalars
      while let last = line.last, last == " " || last == "\t" || last == "\r" { line.removeLast() }
      return String(line)
    }.joined(separator: "\n")
  }
}

/// Writes an `HCLOutline` as text.
struct HCLLayout {
  private(set) var text = ""

  mutating func entries(_ entries: [HCLOutline.Entry], depth: Int) {
    var at = 0
    while at < entries.count {
      // Align the `=` of consecutive single-line assignments.
      var end = at + 1
      if Self.isInlineAssignment(entries[at]) {
        while end < entries.count, Self.isInlineAssignment(entries[end]),
          !Self.needsBlankLine(entries[end - 1], entries[end])
        {
          end += 1
        }
        alignedEntries(entries[at..<end], depth: depth)
      } else {
        entry(entries[at], depth: depth)
      }
      if end < entries.count, Self.needsBlankLine(entries[end - 1], entries[end]) { text += "\n" }
      at = end
    }
  }

  private static func isInlineAssignment(_ entry: HCLOutline.Entry) -> Bool {
    guard entry.isAssigned, let value = entry.value else { return false }
    return inline(value) != nil
  }

  /// Whether a blank line separates two entries.
  private static func needsBlankLine(_ a: HCLOutline.Entry, _ b: HCLOutline.Entry) -> Bool {
    if b.firstLine > a.lastLine + 1 || a.value == nil { return true }
    let isInline = { (entry: HCLOutline.Entry) in entry.value.map { inline($0) != nil } ?? true }
    return !isInline(a) || !isInline(b)
  }

  /// The text of a value that fits on one line; nil for others.
  private static func inline(_ value: HCLOutline.Value) -> String? {
    switch value {
    case .literal(let literal): return literal.hasPrefix("<<") || literal.contains("\n") ? nil : literal
    case .object(let entries): return entries.isEmpty ? "{}" : nil
    case .list(let elements):
      var parts: [String] = []
      for element in elements {
        guard element.leadingComments.isEmpty, element.trailingComment == nil, let value = element.value,
          let part = inline(value)
        else {
          return nil
        }
        parts.append(part)
      }
      return "[" + parts.joined(separator: ", ") + "]"
    }
  }

  private mutating func alignedEntries(_ entries: ArraySlice<HCLOutline.Entry>, depth: Int) {
    let lines = entries.map { ($0, $0.value.flatMap(Self.inline) ?? "") }
    let keyWidth = lines.map { $0.0.head.unicodeScalars.count }.max() ?? 0
    let valueWidth = lines.filter { $0.0.trailingComment != nil }.map { $0.1.unicodeScalars.count }.max() ?? 0
    for (entry, value) in lines {
      comments(entry.leadingComments, depth: depth)
      var line = Self.padded(entry.head, keyWidth) + " = "
      line += entry.trailingComment.map { Self.padded(value, valueWidth) + " " + $0 } ?? value
      self.line(line, depth: depth)
    }
  }

  private mutating func entry(_ entry: HCLOutline.Entry, depth: Int) {
    comments(entry.leadingComments, depth: depth)
    guard let value = entry.value else { return }
    indent(depth)
    text += entry.head + (entry.isAssigned ? " = " : " ")
    self.value(value, depth: depth)
    if let trailingComment = entry.trailingComment { text += " " + trailingComment }
    text += "\n"
  }

  private mutating func value(_ value: HCLOutline.Value, depth: Int) {
    if let inline = Self.inline(value) {
      text += inline
      return
    }
    switch value {
    case .literal(let literal):
      text += literal.unicodeScalars.last == "\r" ? String(literal.unicodeScalars.dropLast()) : literal
    case .object(let entries):
      text += "{\n"
      self.entries(entries, depth: depth + 1)
      indent(depth)
      text += "}"
    case .list(let elements):
      text += "[\n"
      for element in elements {
        comments(element.leadingComments.filter { !$0.isEmpty }, depth: depth + 1)
        guard let value = element.value else { continue }
        indent(depth + 1)
        self.value(value, depth: depth + 1)
        if case .literal(let literal) = value, literal.hasPrefix("<<") {
          // The end marker of a heredoc must be the only text on its line.
          text += "\n"
          indent(depth + 1)
        }
        text += ","
        if let trailingComment = element.trailingComment { text += " " + trailingComment }
        text += "\n"
      }
      indent(depth)
      text += "]"
    }
  }

  private mutating func comments(_ comments: [String], depth: Int) {
    for comment in comments { line(comment, depth: depth) }
  }

  private mutating func line(_ line: String, depth: Int) {
    indent(depth)
    text += line
    text += "\n"
  }

  private mutating func indent(_ depth: Int) { for _ in 0..<depth { text += "  " } }

  private static func padded(_ text: String, _ width: Int) -> String {
    text + String(repeating: " ", count: max(0, width - text.unicodeScalars.count))
  }
}
