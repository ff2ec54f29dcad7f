internal import Primitives

/// Runs the program with its command-line arguments.
///
/// - Returns: the exit status: 0 for success, 1 for a local error, 2 for an error from the server or missing data, 127
///   for an unknown command.
package func runCommand(
  _ arguments: [String], of tree: CommandTree, programName: String, environment: CommandEnvironment
) -> Int32 {
  var environment = environment
  environment.variables = EnvironmentVariables.trimmed(environment.variables)
  let program = CommandProgram(tree: tree, programName: programName, environment: environment)
  return program.run(arguments)
}

struct CommandProgram {
  let tree: CommandTree
  let programName: String
  let environment: CommandEnvironment

  func run(_ arguments: [String]) -> Int32 {
    if let line = environment.variables["COMP_LINE"], arguments.first != "completion" {
      let completion = Completion(tree: tree, programName: programName, environment: environment)
      // Bash passes the program's name, the current word and the previous word. Other shells pass no arguments.
      for word in completion.candidates(line: upToCursor(line), shellWord: arguments.count == 3 ? arguments[1] : nil) {
        environment.writeOutput(Array((word + "\n").utf8))
      }
      return 0
    }
    let (leading, words) = split(arguments)
    var wantsHelp = false
    for flag in leading {
      switch flag.drop(while: { $0 == "-" }) {
      case "v", "version":
        environment.writeOutput(Array((environment.versionLine + "\n").utf8))
        return 0
      case "h", "help": wantsHelp = true
      case "autocomplete-install": return completion(removing: false)
      case "autocomplete-uninstall": return completion(removing: true)
      default: break
      }
    }
    let plain = Array(words.prefix { !$0.hasPrefix("-") })
    guard let command = tree.command(plain) else { return group(plain, words, wantsHelp: wantsHelp) }
    if wantsHelp { return help(of: command) }
    let rest = leading + words.dropFirst(command.words.count)
    do throws(CommandFailure) { return try run(command, rest) } catch {
      if !error.message.isEmpty { environment.writeError(error.message, color: .red) }
      return error.status
    }
  }

  private func run(_ command: any Command, _ words: [String]) throws(CommandFailure) -> Int32 {
    let flags = command.flags + command.sharedFlags.flags
    let parser = FlagParser(flags: flags, allowsTrailing: !command.takesData)
    let parsed = command is any IgnoresFlags ? FlagParser.Result() : try parser.parse(words)
    if parsed.asksForHelp { return help(of: command) }
    if !parsed.ignored.isEmpty && !(command is any ForwardsFlags) {
      environment.writeError(
        "Command flags must be provided before positional arguments. The following arguments will not be parsed as "
          + "flags: [\(parsed.ignored.joined(separator: ","))]", color: .yellow)
    }
    try command.arity.check(parsed.arguments.count)
    try EnvironmentVariables.check(environment, for: flags.filter { parsed.texts[$0.name] == nil })
    try command.run(
      Invocation(command: command, of: tree, programName: programName, environment: environment, parsed: parsed))
    return 0
  }

  /// Flags before the first word belong to the command.
  private func split(_ arguments: [String]) -> (flags: [String], words: [String]) {
    var flags: [String] = []
    var rest = arguments[...]
    while let word = rest.first, word.hasPrefix("-"), word != "-" {
      rest.removeFirst()
      flags.append(word)
      let name = word.drop { $0 == "-" }
      if word.contains("=") { continue }
      if SharedFlags.all.flags.first(where: { $0.name == name })?.takesValue == true, let value = rest.popFirst() {
        flags.append(value)
      }
    }
    return (flags, Array(rest))
  }

  /// Shells pass the number of bytes before the cursor.
  private func upToCursor(_ line: String) -> String {
    guard let point = environment.variables["COMP_POINT"].flatMap({ Int($0) }), point >= 0 else { return line }
    return String(decoding: line.utf8.prefix(point), as: UTF8.self)
  }

  private func completion(removing: Bool) -> Int32 {
    do throws(CommandFailure) {
      for path in try Completion.install(environment, name: programName, removing: removing) {
        environment.writeOutput(Array("Changed \(path)\n".utf8))
      }
      return 0
    } catch {
      environment.writeError(error.message, color: .red)
      return error.status
    }
  }

  /// Prints the help for words that are only the beginning of commands, or of none.
  private func group(_ plain: [String], _ words: [String], wantsHelp: Bool) -> Int32 {
    let wantsHelp = wantsHelp || words.contains { ["-h", "-help", "--help"].contains($0) }
    var groupWords = plain
    while !groupWords.isEmpty && tree.below(groupWords).isEmpty { groupWords.removeLast() }
    let text = HelpText.group(groupWords, tree: tree, programName: programName)
    if wantsHelp {
      environment.writeOutput(Array((text + "\n").utf8))
      return 0
    }
    environment.writeError(text)
    if plain.count > groupWords.count {
      let typed = plain.prefix(groupWords.count + 1).joined(separator: " ")
      environment.writeError("\nUnknown command: \(typed)", color: .red)
    }
    return groupWords.isEmpty ? 127 : 1
  }

  private func help(of command: any Command) -> Int32 {
    environment.writeOutput(Array((HelpText.command(command, programName: programName) + "\n").utf8))
    return 0
  }
}
