import EngineAPI
import EngineFixture
import JSONText
import Primitives
import SecretMemory
import StorageAPI
import Testing

private struct Settings: Record {
  var name = "first"
  var ids: [String] = []
  var rate = 1.0
  var key = SecretBytes(copying: [])

  static let schema = RecordSchema<Settings>("settings") { settings in
    settings.field(\.name, "name", "Help.").ignoredIfEmpty()
    settings.field(\.ids, "ids", "Help.").distinct()
    settings.field(\.rate, "rate", "Help.")
    settings.field(\.key, "key", "Help.").storedAsHex()
    settings.damaged { $0.name.isEmpty }
  }
}

private struct SettingsEngine: Engine {
  static let names = NameForm.exact
  static let routes: [Route<SettingsEngine>] = [Route("config", summary: "Settings").storing(one: \.settings)]

  let settings: StoredRecord<Settings>
}

struct DeclarationTests {
  @Test func valuesAreStoredAsDeclared() throws {
    let mount = MountedFixture("m/") { SettingsEngine(settings: StoredRecord($0.storage, "config")) }
    try mount.call(.update, "config", ["name": "", "ids": "b,,a,b", "rate": "2.0", "key": "AB"])
    let expected: JSONObject = ["name": "first", "ids": ["b", "a"], "rate": 2, "key": "4142"]
    #expect(try mount.method.settings.get()?.storedFields == expected)
  }

  @Test(arguments: [["name": ""], ["key": "xy"], ["rate": "1"]] as [JSONObject])
  func damagedRecordsAreRefused(record: JSONObject) {
    #expect(throws: StoreError.self) { try Settings(storedFields: record) }
  }
}
