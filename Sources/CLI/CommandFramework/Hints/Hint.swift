internal import Primitives

/// One line that names the next step after an error. It ends with a command that can be pasted.
struct Hint {
  let text: String
  /// The words after the name of the program. Empty if the text says all.
  var words: [String] = []
  /// A shell command that must run first.
  var preparation: String?

  func line(programName: String) -> String {
    let command = ([programName] + words).map(PlainText.shellWord).joined(separator: " ")
    let steps = words.isEmpty ? "" : " " + (preparation.map { $0 + "; " } ?? "") + command
    return PlainText.oneLine("Hint: " + text + steps)
  }
}
