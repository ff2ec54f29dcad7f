internal import Primitives

/// Finds the words that can follow on a command line.
struct Completion {
  let tree: CommandTree
  let programName: String
  let environment: CommandEnvironment

  /// Candidates for the last word of a line that has been typed up to the cursor.
  ///
  /// - Parameter shellWord: the part of that word that the shell replaces; nil if the shell replaces the whole word.
  ///   Bash splits words at `=`, `:` and `@`.
  func candidates(line: String, shellWord: String? = nil) -> [String] {
    var words = line.split(separator: " ", omittingEmptySubsequences: true).map(String.init)
    let partial = line.hasSuffix(" ") || words.count < 2 ? "" : words.removeLast()
    let found = candidates(after: Array(words.dropFirst()), partial).filter {
      $0.after(prefix: partial)?.utf8.allSatisfy(Self.isPlain) == true
    }.sorted()
    guard let shellWord, partial.hasSuffix(shellWord) else { return found }
    let kept = partial.utf8.count - shellWord.utf8.count
    return found.map { String(decoding: $0.utf8.dropFirst(kept), as: UTF8.self) }
  }

  /// Bash and zsh insert a candidate without quoting it, and other people choose the names of secrets.
  private static func isPlain(_ byte: UInt8) -> Bool {
    byte >= 0x80 || byte.isASCIIAlphanumeric || "_./:@%+=,-".utf8.contains(byte)
  }

  private func candidates(after typed: [String], _ partial: String) -> [String] {
    let plain = typed.filter { !$0.hasPrefix("-") }
    if plain.first == "help" { return tree.next(Array(plain.dropFirst())).map(\.word) }
    guard let command = tree.command(plain) else {
      return partial.hasPrefix("-") ? ["-help", "-version"] : tree.next(plain).map(\.word)
    }
    let arguments = ArgumentCandidates(invocation(command, typed))
    if partial.hasPrefix("-") {
      if let equals = partial.utf8.firstIndex(of: UInt8(ascii: "=")) {
        let name = String(partial[..<equals].drop { $0 == "-" })
        let text = String(partial[partial.utf8.index(after: equals)...])
        guard let kind = ArgumentKind.ofFlag(name) else { return [] }
        return arguments.all(kind, text).map { partial[...equals] + $0 }
      }
      let names = (command.flags + command.sharedFlags.flags).map { "-\($0.name)" + ($0.takesValue ? "=" : "") }
      let dashes = partial.hasPrefix("--") ? "-" : ""
      return (names + ["-help"]).map { dashes + $0 }
    }
    // Other commands can begin with the words of this command.
    let more = typed == plain ? tree.next(plain).map(\.word) : []
    let kinds = command.argumentKinds
    let position = arguments.call.arguments.count
    guard let kind = position < kinds.count ? kinds[position] : command.takesData ? .data : nil else { return more }
    return more + arguments.all(kind, partial)
  }

  /// The command as typed so far. Incomplete flags are left out.
  private func invocation(_ command: any Command, _ typed: [String]) -> Invocation {
    let parser = FlagParser(flags: command.allFlags, dashedWords: .flags)
    var words = typed
    for word in command.words { if let index = words.firstIndex(of: word) { words.remove(at: index) } }
    var parsed = FlagParser.Result()
    do throws(CommandFailure) { parsed = try parser.parse(words) } catch {
      parsed.arguments = words.filter { !$0.hasPrefix("-") }
    }
    return Invocation(command: command, of: tree, programName: programName, environment: environment, parsed: parsed)
  }
}
