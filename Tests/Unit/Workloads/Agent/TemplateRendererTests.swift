import FolderFixture
import Primitives
import Testing

@testable import Agent

@Suite struct TemplateRendererTests {
  @Test func aSaltedResultChangesOnlyWithTheOutputOfItsPlugin() throws {
    let folder = TemporaryFolder()
    folder.write("password", "first")
    let text = TemplateText(source: .contents(#"{{ plugin "/bin/cat" "\#(folder["password"])" | sprig_bcrypt }}"#))
    let renderer = TemplateRenderer(text: text, destination: "", variables: [:])
    var last: TemplateRenderer.Result?
    func render() -> [UInt8]? {
      last = renderer.render([:], after: last)
      return if case .complete(let bytes)? = last?.outcome { bytes } else { nil }
    }
    let hash = try #require(render())
    #expect(render() == hash)
    folder.write("password", "second")
    #expect(try #require(render()) != hash)
  }

  @Test(arguments: [[0xFF, 0xFE, 0x61, 0], [0x61, 0], [0x61, 0xE9]] as [[UInt8]])
  func aSourceInAnotherEncodingIsRefused(source: [UInt8]) {
    guard case .failed(let cause) = outcome(ofSource: source) else {
      Issue.record("it was rendered")
      return
    }
    #expect(cause.hasSuffix("in.tpl: the text is not encoded as UTF-8; save it as UTF-8"))
  }

  @Test func aByteOrderMarkIsRenderedLikeOtherText() {
    let source: [UInt8] = [0xEF, 0xBB, 0xBF, 0x61]
    let output: [UInt8]? = if case .complete(let bytes) = outcome(ofSource: source) { bytes } else { nil }
    #expect(output == source)
  }

  private func outcome(ofSource source: [UInt8]) -> TemplateRenderer.Result.Outcome {
    let folder = TemporaryFolder()
    folder.write("in.tpl", source)
    let text = TemplateText(source: .file(folder["in.tpl"]))
    return withExtendedLifetime(folder) { TemplateRenderer(text: text, destination: "", variables: [:]).render([:]) }
      .outcome
  }
}
