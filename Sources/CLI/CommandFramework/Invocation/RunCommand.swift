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
  environment.shareTerminalWithProgress()
  defer { environment.endProgress() }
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
    let line = CommandWords(arguments, tree: tree)
    for flag in line.leading {
      switch flag.drop(while: { $0 == "-" }) {
      case "v", "version":
        environment.writeOutput(Array((environment.versionLine + "\n").utf8))
        return 0
      case "autocomplete-install": return completion(removing: false)
      case "autocomplete-uninstall": return completion(removing: true)
      default: break
      }
    }
    guard let command = tree.command(line.words) else { return group(line) }
    if line.hasHelpWord { return help(of: command, isBrief: true) }
    if line.leading.contains(where: Self.helpFlags.contains) { return help(of: command, line.leading) }
    var parsed = FlagParser.Result()
    var call: Invocation {
      Invocation(command: command, of: tree, programName: programName, environment: environment, parsed: parsed)
    }
    do throws(CommandFailure) {
      if !(command is any IgnoresFlags) { parsed = try FlagParser(for: command).parse(line.rest) }
      if parsed.asksForHelp { return help(of: command, line.rest) }
      try check(parsed, for: command)
      try command.run(call)
      return 0
    } catch {
      if !error.message.isEmpty { environment.writeError(Table.printable(error.message), color: .red) }
      if showsHints, let cause = error.cause, let hint = HintTable(call: call).hint(for: cause) {
        if error.message.contains("\n"), !error.message.hasSuffix("\n") { environment.writeError("") }
        show(hint)
      }
      return error.status
    }
  }

  private static let helpFlags: [String] = ["-h", "--h", "-help", "--help"]

  private var showsHints: Bool { environment.mayAddToErrors(as: programName) }

  private func show(_ hint: Hint) { environment.writeError(hint.line(programName: programName)) }

  private func check(_ parsed: FlagParser.Result, for command: any Command) throws(CommandFailure) {
    do { try command.arity.check(parsed.arguments.count) } catch { throw error.caused(by: .wrongArguments) }
    try (command as? any RequiresSelection)?.checkSelection(parsed)
    try EnvironmentVariables.check(environment, for: command.allFlags.filter { parsed.texts[$0.name] == nil })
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
  private func group(_ line: CommandWords) -> Int32 {
    if line.hasHelpWord, line.words.isEmpty, line.nextWord == "start" {
      return print(FirstSteps.text(programName: programName))
    }
    let text = HelpText.group(line.words, tree: tree, programName: programName)
    if line.rest.contains(where: Self.helpFlags.contains) || line.hasHelpWord && line.nextWord == nil {
      return print(text)
    }
    if let unknown = line.nextWord {
      let nearest = CommandGuess(Array(line.rest.drop { $0 != unknown }), after: line.words, in: tree)
      if nearest == nil, !line.words.isEmpty { environment.writeError(text + "\n") }
      environment.writeError("Unknown command: \((line.words + [unknown]).joined(separator: " "))", color: .red)
      if let nearest {
        show(nearest.hint(forHelp: line.hasHelpWord))
      } else if line.words.isEmpty {
        show(Hint(text: "See all commands:", words: ["help"]))
      }
    } else {
      environment.writeError(text)
    }
    return line.words.isEmpty ? 127 : 1
  }

  /// `-h` only names the shared flags, and `-help` describes them.
  private func help(of command: any Command, _ flags: [String]) -> Int32 {
    help(of: command, isBrief: !flags.contains { $0 == "-help" || $0 == "--help" })
  }

  private func help(of command: any Command, isBrief: Bool) -> Int32 {
    print(HelpText.command(command, programName: programName, isBrief: isBrief))
  }

  private func print(_ text: String) -> Int32 {
    environment.writeOutput(Array((text + "\n").utf8))
    return 0
  }
}
