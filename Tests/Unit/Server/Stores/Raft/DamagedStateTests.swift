import Consensus
import FolderFixture
import Glibc
import Primitives
import StorageAPI
import Testing

@testable import RaftStore

/// A state database with 300 small values, a large one and a long key, whose file the tests change.
private final class Sample {
  let folder: TemporaryFolder
  var state: String { folder.path + "/state" }
  private(set) var values: [[UInt8]: StoredValue] = [:]
  private(set) var bytes: [UInt8] = []

  init() throws {
    folder = TemporaryFolder()
    let database = try LMDBState(folder: state, mapBytes: 16 << 20)
    defer { database.close() }
    var changes = Changes()
    let names = (1000..<1300).map { "key\($0)" } + ["large", String(repeating: "long", count: 200)]
    for name in names {
      let value = StoredValue(
        bytes: Array("<\(name)>".utf8) + repeatElement(7, count: name == "large" ? 9000 : 30), index: 1)
      values[Array(name.utf8)] = value
      changes.copy(Array(name.utf8), value)
    }
    try database.advance(by: changes, to: LogPosition(index: 1, term: 1))
    try database.advance(by: Changes(), to: LogPosition(index: 2, term: 1))
    bytes = try file().read(at: 0, count: 1 << 20)
  }

  func file() throws -> any StoredFile { try LocalFileSystem().open(state + "/data.mdb", creating: false) }

  /// Writes `new` over each occurrence of `old`. Free pages can have copies.
  func replace(_ old: some Collection<UInt8>, by new: some Collection<UInt8>) throws {
    for at in bytes.indices where bytes[at] == old.first && bytes[at...].starts(with: old) {
      try file().write(Array(new), at: at)
    }
  }

  /// The error of opening it. Without one, all values must be right.
  func damage() throws -> String? {
    do {
      let database = try LMDBState(folder: state, mapBytes: 16 << 20)
      defer { database.close() }
      let isIntact = try Self.contents(of: database) == values
      #expect(isIntact)
      return nil
    } catch StoreError.damaged(let text) { return text }
  }

  static func contents(of database: LMDBState) throws -> [[UInt8]: StoredValue] {
    let reading = try #require(try database.beginReading())
    defer { reading.end() }
    var found: [[UInt8]: StoredValue] = [:]
    try LayeredView(layers: [], state: reading).forEach { found[$0] = $1 }
    return found
  }
}

@Suite struct DamagedStateTests {
  @Test(arguments: [
    ("\0key1200", "\0keyq200", "\"keyq200\""), ("\0key1299", "\0key129y", "\"key129y\""),
    ("<key1117>", "<key1017>", "\"key1117\""), ("<large>", "<larg%>", "\"large\""),
  ])
  func aStartNamesTheDamagedKey(old: String, new: String, name: String) throws {
    let sample = try Sample()
    try sample.replace(old.utf8, by: new.utf8)
    #expect(try sample.damage()?.contains(name) == true)
  }

  @Test func flippedBitsAreNoticedOrHarmless() throws {
    let (sample, random) = (try Sample(), RandomSource.seeded(1))
    let file = try sample.file()
    var noticed = 0
    for round in 0..<500 {
      // The beginnings of pages describe the tree.
      let at = Int(random.below(UInt64(sample.bytes.count))) & (round % 2 == 0 ? ~0 : ~0xF80)
      try file.write([sample.bytes[at] ^ 1 << UInt8(random.below(8))], at: at)
      if try sample.damage() != nil { noticed += 1 }
      try file.write([sample.bytes[at]], at: at)
    }
    #expect(noticed > 150)
  }

  @Test func missingAndErasedPagesAreNoticedOrHarmless() throws {
    let sample = try Sample()
    for at in stride(from: 2048, to: sample.bytes.count, by: 2048) {
      try sample.file().write([UInt8](repeating: 0, count: 2048), at: at)
      _ = try sample.damage()
      truncate(sample.state + "/data.mdb", off_t(at))
      #expect(try sample.damage()?.contains("its end is missing") == true)
      try sample.file().write(sample.bytes, at: 0)
    }
  }

  /// The damage comes after the check at the start.
  @Test(arguments: ["keyq200", "key0200"]) func aKeyOutOfOrderHidesNoOthers(new: String) throws {
    let sample = try Sample()
    for number in stride(from: 1140, to: 1260, by: 7) + [1200] {
      let database = try LMDBState(folder: sample.state, mapBytes: 16 << 20)
      try sample.replace("\0key1200".utf8, by: "\0\(new)".utf8)
      let reading = try #require(try database.beginReading())
      do { #expect(try reading.value(Array("key\(number)".utf8)) != nil) } catch { #expect(database.damage != nil) }
      var keys = OrderedKeys(LayeredView(layers: [], state: reading))
      #expect(throws: StoreError.self) {
        try FolderListing.names(below: "", after: nil, limit: .max) { key throws(StoreError) in
          try keys.first(from: key)
        }
      }
      reading.end()
      #expect(throws: LMDBState.refusal) { try database.beginReading() }
      #expect(throws: LMDBState.refusal) { try database.advance(by: Changes(), to: .start) }
      database.close()
      try sample.file().write(sample.bytes, at: 0)
    }
  }

  @Test func aDamagedValueIsNotCopied() throws {
    let sample = try Sample()
    let store = try RaftStore.open(RaftStoreSettings(folder: sample.folder.path, nodeID: "n1")) { _, _ in }
    defer { store.close() }
    let view = try store.state.view().layers
    defer { view.state.end() }
    try sample.replace("<key1117>".utf8, by: "<key1017>".utf8)
    #expect(throws: StoreError.self) { try store.snapshot() }
    #expect(throws: StoreError.self) { try SnapshotStream.write(view, at: .start) { _ in Issue.record("sent") } }
    #expect(store.damage?.contains("key1117") == true)
    #expect(throws: LMDBState.refusal) { try store.get("absent") }
    #expect(throws: LMDBState.refusal) { try store.commit(WriteBatch(writes: [.delete(key: "k")])) }
  }

  @Test func aLargeStateIsCheckedAfterTheStart() throws {
    let sample = try Sample()
    try sample.replace("<key1117>".utf8, by: "<key1017>".utf8)
    let database = try LMDBState(folder: sample.state, checkTime: .zero)
    defer { database.close() }
    #expect(!database.isChecked)
    #expect(throws: StoreError.self) { try database.check { _ in true } }
  }

  @Test func theStateOfAnOlderVersionGetsAChecksum() throws {
    let sample = try Sample()
    try sample.replace([52, 0, 0, 0, 0, 0, 1, 0, 2], by: [24])
    let database = try LMDBState(folder: sample.state, checkTime: .zero)
    var changes = Changes()
    changes.apply([.deletePrefix("key11"), .put(key: "key1000", value: [1])], index: 3)
    try database.advance(by: changes, to: LogPosition(index: 3, term: 1))
    #expect(try database.check { _ in true }?.header?.checksum != nil)
    database.close()
  }

  @Test func salvageKeepsAllOtherValues() throws {
    let sample = try Sample()
    try sample.replace("\0key1200".utf8, by: "\0keyq200".utf8)
    #expect(try StateSalvage.run(folder: sample.folder.path, aside: sample.folder.path).kept == 301)
    let database = try LMDBState(folder: sample.state)
    defer { database.close() }
    #expect(try Sample.contents(of: database) == sample.values.filter { $0.key != Array("key1200".utf8) })
    #expect(try database.extent().position == LogPosition(index: 2, term: 1))
  }

  @Test func holesLeaveValuesAndReadersIntact() throws {
    let (folder, random) = (TemporaryFolder(), RandomSource.seeded(2))
    let database = try LMDBState(folder: folder.path + "/state", mapBytes: 64 << 20, partSize: 20)
    defer { database.close() }
    var (model, workload) = (Model(), Workload(random: random))
    workload.valueBytes = 20_000
    for round in 0..<15 {
      var changes = Changes()
      for _ in 0..<20 {
        let batch = WriteBatch(writes: workload.batch(model).writes)
        changes.apply(batch.writes, index: try model.commit(batch))
      }
      let reading = round == 9 ? try database.beginReading() : nil
      try database.advance(by: changes, to: LogPosition(index: model.index, term: 1))
      let free = try #require(try database.check { _ in true }).freePages
      #expect(try database.punchHoles(in: free) == (reading == nil))
      reading?.end()
      #expect(try Sample.contents(of: database) == model.values)
    }
    #expect(database.usage.allocated < database.usage.fileSize)
  }

  @Test func hashesAreEqualAfterTheSameEntry() throws {
    let folders = [TemporaryFolder(), TemporaryFolder()]
    let stores = try folders.map { try RaftStore.open(RaftStoreSettings(folder: $0.path, nodeID: "n")) { _, _ in } }
    defer { for store in stores { store.close() } }
    func put(_ number: UInt8, _ store: RaftStore) throws {
      _ = try store.commit(WriteBatch(writes: [.deletePrefix("a/"), .put(key: "a/\(number)", value: [number])]))
    }
    for number: UInt8 in 1...3 { try put(number, stores[0]) }
    try stores[0].flush()
    #expect(try stores.map { try $0.beginComparison(for: 1) } == [3, 0])
    for number: UInt8 in 1...4 { try put(number, stores[1]) }
    #expect(try stores[0].stateHash(for: 1, at: 3) == stores[1].stateHash(for: 1, at: 3))
    try put(5, stores[0])
    #expect(try stores.map { try $0.beginComparison(for: 1) } == [4, 4])
    #expect(try stores[0].stateHash(for: 1, at: 4) != stores[1].stateHash(for: 1, at: 4))
  }
}
