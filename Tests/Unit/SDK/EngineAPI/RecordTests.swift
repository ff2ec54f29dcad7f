import EngineAPI
import EngineFixture
import JSONText
import Primitives
import SecretMemory
import StorageAPI
import Testing

private struct Limits: Record {
  var uses: Int64 = 3

  static let schema = RecordSchema<Limits>("limits") { $0.field(\.uses, "uses", "Help.").atLeast(0).atMost(9) }
}

private struct Sample: Record {
  enum Mode: String, Choice { case strict, lax }

  var id = "first"
  var hosts: [String] = []
  var ttl = TimeSpan.minutes(1)
  var mode = Mode.strict
  var isChecked = true
  var password: SecretBytes?
  var limits = Limits()

  static let schema = RecordSchema<Sample>("a sample") { sample in
    sample.state(\.id, "id").essential()
    sample.field(\.hosts, "hosts", "Help.").olderName("host").withoutEmptyItems().required().stored(as: "h")
    sample.field(\.ttl, "ttl", "Help.")
    sample.field(\.mode, "mode", "Help.").fixed()
    sample.field(\.isChecked, "checked", "Help.").stored(.unlessDefault).shown(.unlessDefault)
    sample.field(\.password, "password", "Help.").nilIfEmpty().olderName("pass")
    sample.include(\.limits, storedAs: "limits")
    sample.refuse("region", .string, because: "there are no regions")
  }
}

private struct Extended: Record {
  var mode = Sample.Mode.strict
  var isOpen = true
  var lists = NamedLists<Sample.Mode>()
  var limits = Limits()

  static let schema = RecordSchema<Extended>("an extended record") { record in
    record.field(\.mode, "mode", "Help.").ignoredIfEmpty()
    record.field(\.isOpen, "open", "Help.").ifNotStored(false)
    record.state(\.lists, "lists")
    record.include(\.limits, storedAs: "limits", isEssential: false)
    record.hide(["uses"]) { $0.mode == .lax }
  }
}

private struct Samples: Engine {
  static let names = NameForm.exact
  static let routes: [Route<Samples>] = [
    Route("s/", summary: "List").listing(\.samples, paged: true),
    Route("s/{name}", summary: "Sample").storing(\.samples) { _, sample, _ in
      if sample.ttl > .hours(1) { throw EngineError.invalid("too long") }
      return .none
    },
    Route("extended", summary: "Extended").storing(one: \.extended),
    Route("limits", summary: "Limits").storing(one: \.limits, [.read, .update], writes: .whole),
  ]

  let context: MountContext
  var samples: StoredCollection<Sample> { StoredCollection(context.storage, "s/") }
  var extended: StoredRecord<Extended> { StoredRecord(context.storage, "extended") }
  var limits: StoredRecord<Limits> { StoredRecord(context.storage, "limits") }
}

struct RecordTests {
  private let mount = MountedFixture("m/") { Samples(context: $0) }

  init() throws { try mount.call(.update, "s/a", ["host": "x,,y", "mode": "lax", "password": "p"]) }

  private func stored() throws -> JSONValue {
    try JSONParser.parse(mount.method.context.storage.get("s/a")?.bytes ?? [])
  }

  @Test func aPartialWriteKeepsOtherFieldsAndShowsNoSecret() throws {
    try mount.call(.update, "s/a", ["ttl": "2s", "checked": false])
    let shown: JSONValue = ["hosts": ["x", "y"], "ttl": 2, "mode": "lax", "checked": false, "uses": 3]
    #expect(try mount.call(.read, "s/a").data == shown)
    let record: JSONValue = [
      "id": "first", "h": ["x", "y"], "ttl": 2_000_000_000, "mode": "lax", "checked": false, "password": "p",
      "limits": ["uses": 3],
    ]
    #expect(try stored() == record)
    try mount.call(.update, "s/a", ["password": "", "checked": true])
    #expect(try stored().objectValue?.names == ["id", "h", "ttl", "mode", "limits"])
  }

  @Test func aWholeWriteResetsOtherFields() throws {
    try mount.call(.update, "limits", ["uses": 5])
    try mount.call(.update, "limits")
    #expect(try mount.call(.read, "limits")["uses"] == 3)
    #expect(try mount.call(.delete, "limits").status == 405)
    #expect(Samples.routes.map { $0.exists != nil } == [false, true, true, false])
  }

  static let refusals: [(JSONObject, String)] = [
    (["hosts": "", "host": "z"], "missing hosts"), (["hosts": "z", "uses": -1], "uses must be at least 0"),
    (["uses": 10], "uses must be at most 9"), (["mode": "strict"], "mode cannot be changed"),
    (["ttl": "2h"], "too long"), (["region": "eu"], "\"region\" is not supported: there are no regions"),
  ]

  @Test(arguments: refusals) func aRefusedWriteChangesNothing(fields: JSONObject, error: String) throws {
    let before = try stored()
    #expect(try mount.call(.update, "s/a", fields) == TestResponse(status: 400, error: error))
    #expect(try stored() == before)
  }

  @Test func listsAndDeletes() throws {
    try mount.call(.update, "s/b", ["hosts": "x"])
    #expect(try mount.call(.list, "s/", ["after": "a"])["keys"] == ["b"])
    try mount.call(.delete, "s/b")
    #expect(try mount.call(.read, "s/b").status == 404)
  }

  @Test func missingValuesGetDefaultsButDamagedOnesDoNot() throws {
    let old: JSONObject = ["id": "i", "limits": [:]]
    #expect(try Sample(storedFields: old).ttl == .minutes(1))
    let damages: JSONObject = ["id": nil, "limits": 1, "h": ["x", 1], "mode": "other", "password": 1, "ttl": "1h"]
    for damage in damages.members {
      var record = old
      record[damage.name] = damage.value
      #expect(throws: StoreError.self) { try Sample(storedFields: record) }
    }
  }

  @Test func olderRecordsKeepTheirMeaning() throws {
    let old = try Extended(storedFields: ["lists": ["lax": ["x"]]])
    #expect(!old.isOpen && old.lists[.lax] == ["x"])
    #expect(throws: StoreError.self) { try Extended(storedFields: ["lists": ["unknown": ["x"]]]) }
  }

  @Test func ignoresAndHidesFields() throws {
    try mount.call(.update, "extended", ["mode": "lax"])
    #expect(try mount.call(.update, "extended", ["mode": ""]).status == 204)
    let shown: JSONValue = ["mode": "lax", "open": true]
    #expect(try mount.call(.read, "extended").data == shown)
  }

  @Test func descriptionsFollowFromTheDeclarations() {
    let fields = Sample.fields
    #expect(fields.filter(\.isSecret).map(\.name) == ["password", "pass"])
    #expect(fields.compactMap(\.currentName) == ["hosts", "password"])
    #expect(fields.compactMap(\.defaultValue) == [60, "strict", true, 3])
    #expect(fields.filter(\.isFixed).map(\.choices) == [["strict", "lax"]])
  }
}
