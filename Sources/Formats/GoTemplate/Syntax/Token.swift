internal import Primitives

/// A word of a template. The text is a range of the source.
struct Token {
  enum Kind: Equatable {
    /// Output between actions, without the white space that dashes trim.
    case text
    case leftDelimiter, rightDelimiter
    case comment
    case space
    case bool, number, characterConstant, string, rawString
    case identifier, keyword
    case dot
    /// `.name`
    case field
    /// `$name` or `$`
    case variable
    case pipe, leftParenthesis, rightParenthesis, declare, assign
    /// Any other printable ASCII character.
    case character
    case end
    /// The text cannot be read further. The message says why.
    case error(String)
  }

  let kind: Kind
  let range: Range<Int>
  let line: Int
}
