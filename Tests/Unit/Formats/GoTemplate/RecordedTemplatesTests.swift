import GoFixture
import Primitives
import Testing

@testable import GoTemplate

@Suite struct RecordedTemplatesTests {
  @Test(arguments: ["language", "syntax", "printf"])
  func rendersLikeGo(_ file: String) {
    let differences = RecordedTemplates.differences(in: file)
    #expect(differences.isEmpty, "\(differences.joined(separator: "\n"))")
  }
}
