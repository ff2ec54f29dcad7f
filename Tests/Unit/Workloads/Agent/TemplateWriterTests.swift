import Primitives
import Testing

@testable import Agent

@Suite struct TemplateWriterTests {
  private let folder = TemporaryFolder()

  private func append(_ texts: String...) throws {
    let template = TemplateConfiguration(text: TemplateText(source: .contents("")), destination: folder["main"])
    let writes = texts.map {
      FileWrite(path: folder["log"], user: "", group: "", mode: 0o600, appends: true, content: Array($0.utf8))
    }
    try TemplateWriter(template: template, random: .system).write(writes)
  }

  @Test func renderingAgainAppendsNothingNew() throws {
    folder.write("log", "start\n")
    for _ in 0..<3 { try append("a\n", "b\n") }
    #expect(folder.read("log") == "start\na\nb\n")
    try append("c\n")
    #expect(folder.read("log") == "start\na\nb\nc\n")
  }
}
