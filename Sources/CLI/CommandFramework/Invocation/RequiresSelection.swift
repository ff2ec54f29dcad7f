internal import Primitives

/// A command that must not act on an empty selection. An unset variable of a script gives one, and the command would
/// otherwise take it for "the current one" or "all". An empty `-namespace` or `-mount` keeps its meaning.
package protocol RequiresSelection: Command {
  /// How many of the first arguments select something.
  var selectingArguments: Int { get }
  /// The names of the flags that select something.
  var selectingFlags: [String] { get }
}

extension RequiresSelection {
  package var selectingArguments: Int { takesData ? 1 : .max }
  package var selectingFlags: [String] { [] }

  func checkSelection(_ parsed: FlagParser.Result) throws(CommandFailure) {
    // "$A/$B" and "$A,$B" leave only their separators.
    func isEmpty(_ text: String) -> Bool { text.utf8.allSatisfy { " \t\r\n/,".utf8.contains($0) } }
    if let index = parsed.arguments.prefix(selectingArguments).firstIndex(where: isEmpty) {
      throw .local("Argument \(index + 1) is empty. Nothing was done.")
    }
    if let name = selectingFlags.first(where: { parsed.texts[$0]?.contains(where: isEmpty) == true }) {
      throw .local("The value of -\(name) is empty. Nothing was done.")
    }
  }
}
