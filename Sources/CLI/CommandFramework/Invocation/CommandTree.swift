internal import Primitives

/// All commands by their first word. Only the commands of the requested topic are created.
package struct CommandTree {
  private let topics: [CommandTopic]
  private let additional: [any Command]

  /// - Parameter additional: commands that join a topic, or have a first word of their own.
  package init(topics: [CommandTopic], additional: [any Command] = []) {
    self.topics = topics
    self.additional = additional
  }

  /// Commands whose first word this is.
  func commands(_ first: String) -> [any Command] {
    let added = additional.filter { $0.words.first == first }
    let builtin = topics.first { $0.name == first }?.commands() ?? []
    let all = builtin + added
    return all.isEmpty ? Self.unavailable(first).map { [$0] } ?? [] : all
  }

  /// The command with the longest match at the beginning of `words`.
  func command(_ words: [String]) -> (any Command)? {
    guard let first = words.first else { return nil }
    let matches = commands(first).filter { words.starts(with: $0.words) }
    return matches.max { $0.words.count < $1.words.count }
  }

  /// The commands that begin with `words` and have further words.
  func below(_ words: [String]) -> [any Command] {
    if let first = words.first {
      return commands(first).filter { $0.words.count > words.count && $0.words.starts(with: words) }
    }
    return topics.flatMap { $0.commands() } + additional
  }

  /// The words that can follow, each once, with the synopsis of their command.
  func next(_ words: [String]) -> [(word: String, synopsis: String)] {
    if words.isEmpty {
      let topics = topics.map { ($0.name, $0.synopsis) }
      let more = additional.filter { command in
        command.words.count == 1 && !topics.contains { $0.0 == command.words[0] }
      }
      return topics + more.map { ($0.words[0], $0.synopsis) }
    }
    var seen: StringSet = []
    return below(words).compactMap { command in
      let word = command.words[words.count]
      guard seen.insert(word).inserted else { return nil }
      if command.words.count == words.count + 1 { return (word, command.synopsis) }
      return (word, "Subcommands: " + next(words + [word]).map(\.word).sorted().joined(separator: ", "))
    }
  }

  /// Commands of Vault that this program does not have.
  private static func unavailable(_ name: String) -> UnavailableCommand? {
    switch name {
    case "hcp", "license", "transform", "sentinel":
      UnavailableCommand(name, reason: "it belongs to HashiCorp's commercial products")
    default: nil
    }
  }
}
