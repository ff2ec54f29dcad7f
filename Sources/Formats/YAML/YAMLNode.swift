internal import Primitives

/// A YAML document as a tree, for programs that decide themselves what its texts mean. `YAMLReader` reads it as JSON.
package indirect enum YAMLNode: Sendable, Equatable {
  /// Plain texts, without quotes, can mean numbers, booleans or nothing.
  case scalar(String, isPlain: Bool)
  case sequence([YAMLNode])
  case mapping([Member])

  package struct Member: Sendable, Equatable {
    package let key: YAMLNode
    package let value: YAMLNode
  }

  private static let maxDepth = 100

  /// The first document; nil if there is none.
  package static func read(_ bytes: [UInt8]) throws(YAMLError) -> YAMLNode? {
    let events = try EventStream(bytes)
    while true {
      let event = try events.next()
      switch event.kind {
      case .streamEnd: return nil
      case .documentStart: return try node(try events.next(), events, depth: 0)
      default: continue
      }
    }
  }

  private static func node(
    _ event: EventStream.Event, _ events: EventStream, depth: Int
  ) throws(YAMLError) -> YAMLNode {
    guard depth < maxDepth else { throw event.error("nested too deeply") }
    switch event.kind {
    case .scalar(let text, let isPlain): return .scalar(text, isPlain: isPlain)
    case .sequenceStart:
      var nodes: [YAMLNode] = []
      while true {
        let next = try events.next()
        if next.kind == .sequenceEnd { return .sequence(nodes) }
        nodes.append(try node(next, events, depth: depth + 1))
      }
    case .mappingStart:
      var members: [Member] = []
      while true {
        let next = try events.next()
        if next.kind == .mappingEnd { return .mapping(members) }
        let key = try node(next, events, depth: depth + 1)
        members.append(Member(key: key, value: try node(try events.next(), events, depth: depth + 1)))
      }
    default: throw event.error("a value is missing")
    }
  }
}
