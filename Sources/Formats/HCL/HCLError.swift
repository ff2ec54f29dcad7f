internal import Primitives

/// Why and where parsing failed. The message can contain keys, but no values.
package struct HCLError: Error, Sendable, Equatable, CustomStringConvertible {
  package let message: String
  /// From 1; 0 if the position is unknown.
  package let line: Int
  /// From 1, in characters; 0 if the position is unknown.
  package let column: Int
  /// The parser found a word without quotes where it expected something else.
  package internal(set) var isAtBareWord: Bool = false

  package init(message: String, line: Int = 0, column: Int = 0) {
    self.message = message
    self.line = line
    self.column = column
  }

  package var description: String { line > 0 ? "At \(line):\(column): \(message)" : message }
}

/// Limits for a text. Exceeding one is an error.
package struct HCLLimits: Sendable, Equatable {
  package var bytes: Int
  package var depth: Int
  /// The number of attributes, blocks and list elements.
  package var items: Int

  package init(bytes: Int, depth: Int, items: Int) {
    self.bytes = bytes
    self.depth = depth
    self.items = items
  }

  package static let `default` = HCLLimits(bytes: 4 << 20, depth: 64, items: 200_000)
}
