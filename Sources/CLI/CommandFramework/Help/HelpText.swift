internal import Primitives

/// Formats the help.
enum HelpText {
  /// - Parameter isBrief: only names the connection flags, which are the same for all commands.
  static func command(_ command: any Command, programName: String, isBrief: Bool = false) -> String {
    let name = ([programName] + command.words).joined(separator: " ")
    var text = "Usage: \(name) [flags]"
    if !command.usage.isEmpty { text += " \(command.usage)" }
    text += "\n\n  \(command.synopsis).\n"
    if !command.details.isEmpty {
      text += "\n"
      for line in command.details.split(separator: "\n", omittingEmptySubsequences: false) {
        text += (line.isEmpty ? "" : "  \(withProgramName(line, programName))") + "\n"
      }
    }
    text += section("Flags", command.flags)
    text += compactSection("Output", command.sharedFlags.subtracting(.client).flags)
    guard command.sharedFlags.contains(.client) else { return text }
    guard isBrief else { return text + compactSection("Connection", ClientFlags.all) }
    let names = ClientFlags.all.map { "-" + $0.name }.sorted().joined(separator: " ")
    return text + "\nConnection (\"\(name) -help\" describes them):\n"
      + Paragraph.lines(names, width: 98).map { "  " + $0 }.joined(separator: "\n")
  }

  /// Lists the commands that begin with these words.
  static func group(_ words: [String], tree: CommandTree, programName: String) -> String {
    if words.isEmpty { return overview(tree, programName: programName) }
    let name = words.joined(separator: " ")
    let rows = tree.next(words).sorted { $0.word < $1.word }.map { ["    " + $0.word, $0.synopsis] }
    return """
      Usage: \(programName) \(name) <subcommand> [flags] [arguments]

      Subcommands:
      \(Table.aligned(rows))

      For details, run "\(programName) help \(name) <subcommand>".
      """
  }

  /// The list has no empty lines, because programs read it up to the first one.
  private static func overview(_ tree: CommandTree, programName: String) -> String {
    var lines: [String] = []
    for group in CommandGroup.arrange(tree.next([])) {
      lines.append("  " + group.title)
      lines += group.commands.map { "    " + padded($0.word, to: 17) + $0.synopsis }
    }
    return """
      Usage: \(programName) <command> [flags] [arguments]

      Commands:
      \(lines.joined(separator: "\n"))

      For details, run "\(programName) help <command>". For a first tour, run "\(programName) help start".
      """
  }

  private static func section(_ title: String, _ flags: [any AnyFlag]) -> String {
    if flags.isEmpty { return "" }
    var text = "\n\(title):\n"
    for flag in flags.sorted(by: { $0.name < $1.name }) {
      text += "\n  \(names(of: flag))\n      \(description(of: flag))\n"
    }
    return text
  }

  /// One line for each flag.
  private static func compactSection(_ title: String, _ flags: [any AnyFlag]) -> String {
    let width = flags.map { names(of: $0).utf8.count }.max() ?? 0
    let lines = flags.sorted { $0.name < $1.name }.map {
      "  \(padded(names(of: $0), to: width))\(description(of: $0))\n"
    }
    return flags.isEmpty ? "" : "\n\(title):\n" + lines.joined()
  }

  private static func padded(_ text: String, to width: Int) -> String {
    text + String(repeating: " ", count: max(0, width - text.utf8.count) + 2)
  }

  private static func names(of flag: any AnyFlag) -> String {
    ([flag.name] + flag.aliases).map { "-\($0)" }.joined(separator: ", ")
      + (flag.takesValue ? "=\(flag.placeholder)" : "")
  }

  private static func description(of flag: any AnyFlag) -> String {
    flag.help + (flag.defaultText.isEmpty ? "" : " Default: \(flag.defaultText).")
      + (flag.variable.isEmpty ? "" : " Environment variable: \(flag.variable).")
  }

  /// Replaces the program name in examples by the name that the user called.
  private static func withProgramName(_ line: Substring, _ programName: String) -> String {
    guard programName != "coffer", let mark = line.firstRange(of: "$ coffer ") else { return String(line) }
    return line[..<mark.lowerBound] + "$ \(programName) " + line[mark.upperBound...]
  }
}

extension CommandEnvironment {
  /// Begins like the output of Vault, because scripts parse the API version.
  package var versionLine: String { "Vault v\(version) (Coffer)" + (commit.isEmpty ? "" : ", commit \(commit)") }
}
