internal import Primitives

/// A YAML document as a tree, for programs that decide themselves what its texts mean. `YAMLReader` reads it as JSON.
/// Aliases, merge keys and tags are resolved.
package struct YAMLNode: Sendable {
  package enum Content: Sendable {
    /// Plain texts, without quotes, can mean numbers, booleans or nothing.
    case scalar(String, isPlain: Bool)
    case sequence([YAMLNode])
    /// Of members with the same key, the last one counts.
    case mapping([Member])
  }

  package struct Member: Sendable {
    package let key: YAMLNode
    package let value: YAMLNode
    /// It comes from another mapping, by the key `<<`.
    var isMerged = false
  }

  package let content: Content
  let line: Int
  /// The number of nodes in this tree, and the bytes of their texts. An alias counts like a copy.
  package private(set) var size = (nodes: 1, bytes: 0)
  private(set) var height = 1
  /// A tag says what the scalar means.
  var isTagged = false

  init(_ content: Content, line: Int) {
    self.content = content
    self.line = line
    switch content {
    case .scalar(let text, _): size.bytes = text.utf8.count
    case .sequence(let nodes): for node in nodes { count(node) }
    case .mapping(let members):
      for member in members {
        count(member.key)
        count(member.value)
      }
    }
  }

  private mutating func count(_ child: YAMLNode) {
    size = (size.nodes + child.size.nodes, size.bytes + child.size.bytes)
    height = max(height, child.height + 1)
  }

  func error(_ message: String) -> YAMLError { YAMLError(line: line, message: message) }

  /// The first document; nil if there is none.
  package static func read(_ bytes: [UInt8]) throws(YAMLError) -> YAMLNode? {
    var composer = try NodeComposer(bytes, isLiteral: false)
    return try composer.nextDocument()?.root
  }
}
