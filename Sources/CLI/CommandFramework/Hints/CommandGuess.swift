internal import Primitives

/// The command that somebody probably meant with an unknown word: first by its meaning, and then by its spelling.
struct CommandGuess {
  static let nearest: String = "The nearest command is:"

  private let words: [String]
  private var arguments: [String] = []
  private var text: String = Self.nearest

  private init(_ words: [String]) { self.words = words }

  /// - Parameters:
  ///   - typed: the unknown word, and those after it. A hint never repeats them, because they can be secret.
  ///   - group: the known words before it.
  init?(_ typed: [String], after group: [String], in tree: CommandTree) {
    let typed = typed.map { $0.lowercased() }
    guard let word = typed.first else { return nil }
    let spellings = tree.next(group).map(\.word) + (group.isEmpty ? ["help"] : [])
    let guess =
      Self.aboutSecrets(group + typed, tree) ?? Self.byMeaning(typed, after: group, tree)
      ?? NearestWord.to(word, among: spellings).map { CommandGuess(group + [$0]) }
    guard let guess else { return nil }
    self = guess
  }

  func hint(forHelp: Bool) -> Hint {
    forHelp && words != ["help"]
      ? Hint(text: Self.nearest, words: ["help"] + words) : Hint(text: text, words: words + arguments)
  }

  /// `secrets rm` must not lead to `secrets disable`, which deletes a whole engine.
  private static func aboutSecrets(_ line: [String], _ tree: CommandTree) -> CommandGuess? {
    guard let noun = line.first, Synonyms.secretNouns.contains(noun), line.count > 1 else { return nil }
    if let phrase = byPhrase(line, minLength: 2) { return phrase }
    guard var guess = byMeaning(Array(line.dropFirst()), after: ["kv"], tree) else { return nil }
    if noun == "secrets" { guess.text = "The \"secrets\" commands manage engines. For the secrets in one:" }
    return guess
  }

  private static func byMeaning(_ typed: [String], after group: [String], _ tree: CommandTree) -> CommandGuess? {
    guard let word = typed.first else { return nil }
    let commands = tree.below(group).map(\.words)
    func ending(with end: [String]) -> CommandGuess? {
      let named = commands.filter { Array($0.suffix(end.count)) == end }
      let shortest = named.filter { $0.first == "kv" }.min { $0.count < $1.count } ?? named.min { $0.count < $1.count }
      return shortest.map { CommandGuess($0) }
    }
    // A command without its first words, such as `snapshot save`.
    for length in [3, 2] where typed.count >= length {
      if let guess = ending(with: Array(typed.prefix(length))) { return guess }
    }
    if let guess = byPhrase(group + typed, minLength: group.count + 1) { return guess }
    // Without a group, verbs are about secrets.
    let home = group.isEmpty ? ["kv"] : group
    let verbs = [word] + Synonyms.verbs.filter { $0.contains(word) }.joined()
    let verb = verbs.first { commands.contains(home + [$0]) }.map { CommandGuess(home + [$0]) }
    return Synonyms.ownVerbs.contains(word) && group.isEmpty ? ending(with: [word]) : verb ?? ending(with: [word])
  }

  /// The longest phrase that begins the line.
  private static func byPhrase(_ line: [String], minLength: Int) -> CommandGuess? {
    let matches = Synonyms.meanings.flatMap { meaning in
      meaning.phrases.filter { $0.count >= minLength && line.starts(with: $0) }.map { (length: $0.count, meaning) }
    }
    guard let (_, meaning) = matches.max(by: { $0.length < $1.length }) else { return nil }
    var guess = CommandGuess(meaning.words)
    guess.arguments = meaning.arguments
    guess.text = meaning.text
    return guess
  }
}
