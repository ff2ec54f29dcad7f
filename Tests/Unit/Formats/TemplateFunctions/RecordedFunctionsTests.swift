import GoFixture
import GoTemplate
import Primitives
import Testing

@testable import TemplateFunctions

@Suite struct RecordedFunctionsTests {
  static let random = RandomSource.seeded(3)
  static let clock = WallClock { Timestamp(seconds: 1_766_000_000) }

  @Test(arguments: ["sprig-strings", "sprig-lists", "sprig-other"])
  func sprigIsLikeGo(_ file: String) {
    let functions = Sprig.table(clock: Self.clock, random: Self.random)
    // The clock stands still here, and docs/reference/templates.md names what does not exist.
    let known = ["now.Sub", "derivePassword", #"genPrivateKey "dsa""#]
    let differences = RecordedTemplates.differences(
      in: file, functions: functions, except: known, ignoringErrors: true)
    #expect(differences.isEmpty, "\(differences.joined(separator: "\n"))")
  }

  @Test func consulTemplateIsLikeGo() {
    let functions = FunctionTable.consulTemplate(clock: Self.clock, random: Self.random)
    // Repeated names in JSON documents are errors here. Texts for debugging are shorter.
    let known = [
      "spew_", #"\"a\":1,\"a\":2"#, "byKey", #"a\u2028b"#, #""a\nb" 17"#,
    ]
    let differences = RecordedTemplates.differences(
      in: "consul", functions: functions, except: known, ignoringErrors: true)
    #expect(differences.isEmpty, "\(differences.joined(separator: "\n"))")
  }
}
