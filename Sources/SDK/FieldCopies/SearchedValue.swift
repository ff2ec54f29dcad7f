package import JSONText
internal import Primitives

/// A value whose copies somebody looks for in secrets.
package struct SearchedValue: Sendable {
  /// Shorter values are parts of others by chance.
  package static let shortestPart: Int = 12

  private let text: String

  package init(_ text: String) { self.text = text }

  /// Whether the value, or a value inside its objects and lists, has the text. Space around both does not matter,
  /// because files often end with a newline, in the engine and on standard input.
  package func isIn(_ value: JSONValue) -> Bool {
    var rest = [value]
    while let next = rest.popLast() {
      switch next {
      case .array(let values): rest += values
      case .object(let object): rest += object.members.map(\.value)
      default:
        let bare = Self.bare(next)
        if text.utf8.count < Self.shortestPart ? bare == text : bare.contains(text) { return true }
      }
    }
    return false
  }

  /// The texts to look for if this value has leaked: those of all values inside it.
  package static func texts(in value: JSONValue) -> [String] {
    (value.arrayValue ?? value.objectValue?.members.map(\.value))?.flatMap(texts)
      ?? [bare(value)].filter { !$0.isEmpty }
  }

  /// `key=@FILE` stores a file as it is, also with a byte order mark.
  private static func bare(_ value: JSONValue) -> String {
    let text = value.stringValue ?? (value.isNull ? "" : JSONText(value).string)
    return text.withoutByteOrderMark.trimmingWhitespace()
  }
}
