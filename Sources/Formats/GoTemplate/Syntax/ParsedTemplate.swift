internal import Primitives

/// One text that was parsed. It can define several templates.
final class TemplateSource: Sendable {
  let name: String
  let bytes: [UInt8]

  init(name: String, bytes: [UInt8]) {
    self.name = name
    self.bytes = bytes
  }

  /// `name:2:13`. Columns count bytes from 0, as Go's do.
  func place(_ offset: Int) -> String {
    let before = bytes.prefix(offset)
    let line = 1 + before.count { $0 == 10 }
    let column = before.lastIndex(of: 10).map { offset - $0 - 1 } ?? offset
    return "\(name):\(line):\(column)"
  }
}

struct ParsedTemplate: Sendable {
  let name: String
  let source: TemplateSource
  let nodes: [SyntaxNode]

  /// Whether it contains nothing but white space.
  var isEmpty: Bool {
    nodes.allSatisfy { node in
      if case .text(let text) = node { text.allSatisfy(Lexer.isSpace) } else { false }
    }
  }
}
