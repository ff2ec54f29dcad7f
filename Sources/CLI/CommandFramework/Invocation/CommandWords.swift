internal import Primitives

/// Splits a command line into the words that select a command, and the rest. Flags can stand before and between these
/// words, and belong to the command.
struct CommandWords {
  private(set) var words: [String] = []
  /// The flags before the first word. Those of the program itself are among them.
  private(set) var leading: [String] = []
  /// All flags and arguments.
  private(set) var rest: [String] = []
  /// The first word that is not a flag and selects nothing further.
  private(set) var nextWord: String?
  /// Whether the word `help` came before the command was complete.
  private(set) var hasHelpWord: Bool = false

  init(_ arguments: [String], tree: CommandTree) {
    var unread = arguments[...]
    while let word = unread.first, word != "--" {
      if word.hasPrefix("-"), word != "-" {
        if tree.command(words) != nil { break }
        unread.removeFirst()
        if words.isEmpty { leading.append(word) }
        rest.append(word)
        if let value = unread.first, isValue(value, of: word, tree) { rest.append(unread.removeFirst()) }
      } else if continues(with: word, tree) {
        words.append(unread.removeFirst())
      } else if word == "help", tree.command(words) == nil {
        unread.removeFirst()
        hasHelpWord = true
      } else {
        nextWord = word
        break
      }
    }
    rest += unread
  }

  private func continues(with word: String, _ tree: CommandTree) -> Bool {
    tree.commands(words.first ?? word).contains { $0.words.starts(with: words + [word]) }
  }

  private func isValue(_ word: String, of flag: String, _ tree: CommandTree) -> Bool {
    if flag.contains("=") { return false }
    let name = FlagParser.name(in: flag)
    func takesValue(_ flags: [any AnyFlag]) -> Bool {
      flags.contains { $0.takesValue && ([$0.name] + $0.aliases).contains(name) }
    }
    if takesValue(SharedFlags.all.flags) { return true }
    return !continues(with: word, tree) && tree.below(words).contains { takesValue($0.flags) }
  }
}
