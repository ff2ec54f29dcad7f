import Primitives
import Testing

@testable import CommandFramework
@testable import Program

@Suite struct SynonymTests {
  private let tree: CommandTree = .program

  @Test func eachMeaningIsACommandWithItsFlags() throws {
    for meaning in Synonyms.meanings where meaning.words != ["help"] {
      let command = try #require(tree.command(meaning.words), "\(meaning.command)")
      #expect(command.words == meaning.words)
      #expect(throws: Never.self) { try FlagParser(for: command).parse(meaning.arguments) }
    }
  }

  @Test func eachPhraseIsUnknownAndLeadsToItsMeaning() {
    for meaning in Synonyms.meanings {
      for phrase in meaning.phrases {
        let line = CommandWords(phrase, tree: tree)
        #expect(tree.command(line.words) == nil, "\(phrase)")
        let guess = CommandGuess(line.rest, after: line.words, in: tree)
        #expect(guess?.hint(forHelp: false).words == meaning.words + meaning.arguments, "\(phrase)")
      }
    }
  }
}
