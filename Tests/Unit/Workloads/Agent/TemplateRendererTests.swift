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
}
