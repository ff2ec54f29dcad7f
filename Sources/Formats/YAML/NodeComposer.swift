internal import JSONText
internal import Primitives

/// Builds trees from the parser's events, as kubectl does. Errors name no anchor and no tag, because
/// `*x` and `!x` can be passwords without quotes.
struct NodeComposer {
  private static let maxDepth = 100
  private static let standardTags = "tag:yaml.org,2002:"

  private let events: ParserEvents
  /// Refuses what kubectl would drop from a value.
  private let isLiteral: Bool
  private var anchors: StringMap<YAMLNode> = [:]
  /// What aliases may still add. Without a limit, a few lines could stand for billions of values.
  private var allowance: (nodes: Int, bytes: Int)

  init(_ bytes: [UInt8], isLiteral: Bool) throws(YAMLError) {
    events = try ParserEvents(bytes)
    self.isLiteral = isLiteral
    allowance = (min(1000 + 20 * bytes.count, 1_000_000), min(65536 + 100 * bytes.count, 64 << 20))
  }

  /// Nil at the end.
  mutating func nextDocument() throws(YAMLError) -> (line: Int, root: YAMLNode)? {
    while true {
      let event = try events.next()
      if event.kind == .streamEnd { return nil }
      guard event.kind == .documentStart else { continue }
      anchors = [:]
      return (event.line, try node(try events.next(), depth: 0))
    }
  }

  private mutating func node(_ event: ParserEvents.Event, depth: Int) throws(YAMLError) -> YAMLNode {
    guard depth < Self.maxDepth else { throw event.error("nested too deeply") }
    // A value cannot contain itself.
    if let anchor = event.anchor { anchors[anchor] = nil }
    let result: YAMLNode
    switch event.kind {
    case .alias(let anchor): return try copy(of: anchor, event, depth: depth)
    case .scalar(let text, let isPlain): result = try scalar(text, isPlain: isPlain, event)
    case .sequenceStart:
      try checkTag(event, expected: "seq")
      var nodes: [YAMLNode] = []
      while case let next = try events.next(), next.kind != .sequenceEnd {
        nodes.append(try node(next, depth: depth + 1))
      }
      result = YAMLNode(.sequence(nodes), line: event.line)
    case .mappingStart:
      try checkTag(event, expected: "map")
      result = YAMLNode(.mapping(try members(depth: depth + 1)), line: event.line)
    default: throw event.error("a value is missing")
    }
    if let anchor = event.anchor { anchors[anchor] = result }
    return result
  }

  private mutating func copy(of anchor: String, _ event: ParserEvents.Event, depth: Int) throws(YAMLError) -> YAMLNode {
    guard let node = anchors[anchor] else {
      throw event.error("an alias has no complete anchor before it; quote a text that begins with *")
    }
    guard depth + node.height <= Self.maxDepth else { throw event.error("nested too deeply") }
    allowance = (allowance.nodes - node.size.nodes, allowance.bytes - node.size.bytes)
    guard allowance.nodes >= 0, allowance.bytes >= 0 else { throw event.error("aliases make the document too large") }
    return node
  }

  private mutating func members(depth: Int) throws(YAMLError) -> [YAMLNode.Member] {
    var members: [YAMLNode.Member] = []
    while case let next = try events.next(), next.kind != .mappingEnd {
      let key = try node(next, depth: depth)
      let value = try node(try events.next(), depth: depth)
      guard case .scalar("<<", isPlain: true) = key.content else {
        members.append(YAMLNode.Member(key: key, value: value))
        continue
      }
      var sources = [value]
      // The first mapping of a list has priority.
      if case .sequence(let nodes) = value.content { sources = nodes.reversed() }
      for source in sources {
        guard case .mapping(let merged) = source.content else {
          throw next.error("<< needs a mapping or a list of mappings")
        }
        members += merged.map { YAMLNode.Member(key: $0.key, value: $0.value, isMerged: true) }
      }
    }
    return members
  }

  private func scalar(_ text: String, isPlain: Bool, _ event: ParserEvents.Event) throws(YAMLError) -> YAMLNode {
    guard let tag = event.tag else {
      if isLiteral, isPlain, text.isEmpty, event.anchor != nil {
        throw event.error("an anchor has no value; quote a text that begins with &")
      }
      return YAMLNode(.scalar(text, isPlain: isPlain), line: event.line)
    }
    let type = tag.hasPrefix(Self.standardTags) ? String(tag.dropFirst(Self.standardTags.count)) : ""
    var content = YAMLNode.Content.scalar(text, isPlain: false)
    switch type {
    case "binary":
      let letters = String(decoding: text.utf8.filter { $0 > 32 }, as: UTF8.self)
      guard let bytes = try? Base64.decode(letters, strayBits: true),
        let text = String(validating: bytes, as: UTF8.self)
      else { throw event.error("a !!binary value must be UTF-8 text in base64") }
      content = .scalar(text, isPlain: false)
    case "null", "bool", "int", "float":
      guard PlainScalar(text).fits(tag: type) else { throw event.error("the value is no !!\(type)") }
      content = .scalar(text, isPlain: true)
    case "merge": content = .scalar(text, isPlain: text == "<<")
    case "timestamp": break
    // Ansible's tags leave the text as it is.
    default: if tag != "!vault" && tag != "!unsafe" || text.isEmpty { try checkTag(event, expected: "str") }
    }
    var node = YAMLNode(content, line: event.line)
    node.isTagged = true
    return node
  }

  /// kubectl ignores tags that it does not know. For the file's own program, `!secret db` may mean something else.
  private func checkTag(_ event: ParserEvents.Event, expected: String) throws(YAMLError) {
    guard isLiteral, let tag = event.tag, tag != Self.standardTags + expected else { return }
    throw event.error("the meaning of a tag is unknown; quote a text that begins with !")
  }
}
