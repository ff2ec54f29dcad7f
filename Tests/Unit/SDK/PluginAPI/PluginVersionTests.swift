import EngineAPI
import PluginAPI
import Primitives
import Testing

struct PluginVersionTests {
  @Test func versionsAreOrderedByPrecedence() throws {
    let texts = [
      "0.9", "1.0.0-2", "1.0.0-10", "1.0.0-alpha", "1.0.0-alpha.1", "1.0.0-beta", "1.0.0", "1.9.0", "v1.10.0+ent",
      "99999999999999999999999.0.0",
    ]
    let versions = try texts.map { try #require(try PluginVersion($0)) }
    #expect(versions.reversed().sorted() == versions)
  }

  @Test(arguments: [(["1.9.0", "1.10.0"], "v1.10.0"), (["1.9.0", "", "2.0.0"], "")])
  func anEntryWithoutAVersionIsPreferredToTheHighest(versions: [String], preferred: String) throws {
    let entries = try versions.map {
      PluginEntry(
        type: .secret, name: "p", version: try PluginVersion($0), command: "p", arguments: [], variables: [], sha256: []
      )
    }
    #expect(PluginEntry.preferred(among: entries)?.versionText == preferred)
  }
}
