internal import Primitives

/// A template that has only texts and fields, such as `kv/{{ .key }}`. It needs no interpreter.
package struct PlainTemplate: Sendable {
  private enum Piece: Sendable {
    case text(String)
    case field(String)
  }

  private var pieces: [Piece] = []

  /// Nil if the template has anything else.
  package init?(_ name: String, in templates: TemplateSet) {
    guard let nodes = templates[name]?.nodes else { return nil }
    for node in nodes {
      switch node {
      case .text(let bytes): pieces.append(.text(String(decoding: bytes, as: UTF8.self)))
      case .action(let pipeline):
        let operands = pipeline.commands.flatMap(\.operands)
        guard pipeline.variables.isEmpty, operands.count == 1, case .field(let names) = operands[0].kind,
          names.count == 1
        else { return nil }
        pieces.append(.field(names[0]))
      default: return nil
      }
    }
  }

  /// Nil if a field has no value, or if the result is too long.
  package func render(maximumBytes: Int, value: (_ field: String) -> String?) -> String? {
    var output = ""
    for piece in pieces {
      switch piece {
      case .text(let text): output += text
      case .field(let name):
        guard let text = value(name) else { return nil }
        output += text
      }
      if output.utf8.count > maximumBytes { return nil }
    }
    return output
  }
}
