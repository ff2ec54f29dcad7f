internal import EngineAPI
internal import Primitives

/// The placeholders in statements, such as `{{name}}`.
enum Placeholder: String, Sendable {
  case name
  /// The same as `name`.
  case username
  case password
  case expiration

  /// A part of a statement.
  enum Piece: Equatable {
    case text(ArraySlice<UInt8>)
    /// The identifier between the braces, without the surrounding whitespace.
    case placeholder(String, source: ArraySlice<UInt8>)
  }

  /// Splits a statement at each `{{identifier}}`. Braces around anything else, such as nested arrays, are text.
  static func pieces(_ statement: String) -> [Piece] {
    var pieces: [Piece] = []
    let bytes = Array(statement.utf8)
    var start = 0
    var position = 0
    while position < bytes.count {
      guard let (identifier, end) = identifier(in: bytes, at: position) else {
        position += 1
        continue
      }
      if start < position { pieces.append(.text(bytes[start..<position])) }
      pieces.append(.placeholder(identifier, source: bytes[position..<end]))
      position = end
      start = end
    }
    if start < bytes.count { pieces.append(.text(bytes[start...])) }
    return pieces
  }

  private static func identifier(in bytes: [UInt8], at start: Int) -> (String, end: Int)? {
    let brace = UInt8(ascii: "{")
    // Of three opening braces, the last two belong to the placeholder.
    guard start + 2 < bytes.count, bytes[start] == brace, bytes[start + 1] == brace, bytes[start + 2] != brace else {
      return nil
    }
    let inner = bytes[(start + 2)...].drop { isWhitespace($0) }
    let identifier = inner.prefix { isIdentifierCharacter($0) }
    let close = bytes[identifier.endIndex...].drop { isWhitespace($0) }
    guard !identifier.isEmpty, close.starts(with: "}}".utf8) else { return nil }
    return (String(decoding: identifier, as: UTF8.self), close.startIndex + 2)
  }

  private static func isWhitespace(_ byte: UInt8) -> Bool { byte == 0x20 || (0x09...0x0D).contains(byte) }

  private static func isIdentifierCharacter(_ byte: UInt8) -> Bool {
    byte.isASCIIAlphanumeric || byte == UInt8(ascii: "_")
      || byte == UInt8(ascii: ".") || byte == UInt8(ascii: "-")
  }

  /// The placeholder with this identifier. Case does not matter.
  init?(identifier: String) {
    self.init(rawValue: identifier.lowercased())
  }

  func isIn(_ statement: String) -> Bool {
    Self.pieces(statement).contains { piece in
      if case .placeholder(let identifier, _) = piece { Placeholder(identifier: identifier) == self } else { false }
    }
  }
}
