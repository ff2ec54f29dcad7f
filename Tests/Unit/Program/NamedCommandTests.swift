import Primitives
import Testing

@testable import CommandFramework
@testable import Program

/// The parser accepts each command that a message, a help text or the web interface names.
@Suite struct NamedCommandTests {
  /// Words after the program's name that begin no command line.
  private static let otherTexts = [["in", "Git"], ["state", "1"]]

  @Test func allAreAccepted() {
    let all = ["Sources", "Deploy", "Web"].flatMap(NamedCommand.all(below:))
    for (suffix, minimum) in [(".swift", 200), (".js", 10), (".tpl", 2), (".yaml", 2)] {
      #expect(all.count { $0.file.hasSuffix(suffix) } >= minimum, "the search misses commands in \(suffix)")
    }
    for named in all {
      guard !Self.otherTexts.contains(where: { named.words.starts(with: $0) }), let problem = problem(named) else {
        continue
      }
      Issue.record("\(named.file): coffer \(named.words.joined(separator: " ")): \(problem)")
    }
  }

  @Test(arguments: [
    #"advice: "coffer lease failed")"#,
    #"command('coffer operator rekey -begin', t.command)"#,
    #""Run \"coffer kv undelete " \#n  + "-version=\(number) \(path)\"""#,
    #"$ coffer kv get -version=newest secret/app"#,
    #"$ coffer kv get -field=password"#,
    #"$ coffer write transit/keys/orders -forse"#,
    #""Start one with \"\(call.programName) operator rekey -start\".""#,
  ])
  func mistakesAreFound(source: String) throws {
    #expect(problem(try #require(NamedCommand.all(in: Array(source.utf8), file: "").first)) != nil)
  }

  private func problem(_ named: NamedCommand) -> String? {
    let tree = CommandTree.program
    let plain = Array(named.words.prefix { !$0.hasPrefix("-") && !$0.hasPrefix(NamedCommand.gap) })
    if plain.first == "help" {
      let topic = Array(plain.dropFirst())
      return topic == ["start"] || tree.command(topic) != nil || !tree.below(topic).isEmpty ? nil : "no such help"
    }
    guard let command = tree.command(plain) else { return tree.below(plain).isEmpty ? "no such command" : nil }
    let flags = (command.flags + command.sharedFlags.flags).map(FlagWithGaps.init)
    // A computed end of a flag's name is a further flag or nothing.
    let words = named.words.dropFirst(command.words.count).map { word in
      word.hasSuffix(NamedCommand.gap) && word.hasPrefix("-") && !word.contains("=") ? String(word.dropLast()) : word
    }
    do throws(CommandFailure) {
      let parsed = try FlagParser(flags: flags, dashedWords: command.dashedWords).parse(words)
      if named.isExample, !parsed.asksForHelp { try command.arity.check(parsed.arguments.count) }
      return nil
    } catch { return error.message }
  }
}

/// Also accepts a value that is computed, or a name in capitals that stands for one.
private struct FlagWithGaps: AnyFlag {
  let flag: any AnyFlag

  var name: String { flag.name }
  var aliases: [String] { flag.aliases }
  var variable: String { flag.variable }
  var help: String { flag.help }
  var takesValue: Bool { flag.takesValue }
  var placeholder: String { flag.placeholder }
  var ignoresEmptyValue: Bool { flag.ignoresEmptyValue }
  var refusesEmptyValue: Bool { flag.refusesEmptyValue }
  var defaultText: String { flag.defaultText }

  func accepts(_ texts: [String]) -> Bool {
    flag.accepts(texts) || texts.contains { $0.contains(Character(NamedCommand.gap)) || $0.allSatisfy(\.isUppercase) }
  }

  func errorMessage(_ text: String) -> String { flag.errorMessage(text) }
}
