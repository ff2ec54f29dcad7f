internal import Primitives

/// A verb of `printf` with its flags, width and precision: `%-08.3f`.
struct Verb {
  var letter: UnicodeScalar = "v"
  var plus = false
  var minus = false
  var sharp = false
  var space = false
  var zero = false
  var width: Int?
  var precision: Int?

  /// `%+v` and `%#v` print values in more detail. For other verbs, the flags have other meanings.
  var showsFieldNames: Bool { letter == "v" && plus }
  var showsSyntax: Bool { letter == "v" && sharp }

  /// What a value prints with if it has no verb.
  static let plain = Verb()

  func with(_ letter: UnicodeScalar) -> Verb {
    var verb = self
    verb.letter = letter
    return verb
  }

  /// Pads to the width. `zeros` follow no sign here: numbers add theirs themselves.
  func padded(_ text: [UInt8]) -> [UInt8] {
    guard let width else { return text }
    let missing = width - UTF8Decoding.count(text)
    if missing <= 0 { return text }
    if minus { return text + [UInt8](repeating: 32, count: missing) }
    return [UInt8](repeating: zero ? 48 : 32, count: missing) + text
  }
}
