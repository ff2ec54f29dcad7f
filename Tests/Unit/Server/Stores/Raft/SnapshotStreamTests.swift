import Consensus
import Primitives
import SampleFixture
import StorageAPI
import Testing

@testable import RaftStore

@Suite struct SnapshotStreamTests {
  private static func stream(_ random: RandomSource) throws -> (bytes: [UInt8], values: [[UInt8]: StoredValue]) {
    let state = SimulatedState(disk: SimulatedDisk(random: random))
    var values: [[UInt8]: StoredValue] = [:]
    for _ in 0..<random.below(30) {
      values[random.bytes(Int(random.below(6)))] = StoredValue(
        bytes: random.bytes(Int(random.below(50))), index: random.below(99))
    }
    state.contents.withLock { contents in for (key, value) in values { contents.values.set(key, value) } }
    var bytes: [UInt8] = []
    let reading = try #require(try state.beginReading())
    try SnapshotStream.write(LayeredView(layers: [], state: reading), at: LogPosition(index: 99, term: 3)) {
      bytes += $0
    }
    return (bytes, values)
  }

  @Test func arrivesInPartsOfAnySize() throws {
    for seed in UInt64(0)..<200 {
      let random = RandomSource.seeded(seed)
      let (bytes, values) = try Self.stream(random)
      var reader = SnapshotStreamReader()
      var found: [[UInt8]: StoredValue] = [:]
      var at = 0
      while at < bytes.count {
        #expect(!reader.isComplete)
        let end = min(bytes.count, at + 1 + Int(random.below(60)))
        try reader.read(bytes[at..<end]).entries.forEach { key, value in found[key] = value }
        at = end
      }
      #expect(reader.isComplete && reader.position == LogPosition(index: 99, term: 3))
      #expect(found == values)
    }
  }

  @Test func refusesKeysOutOfOrder() throws {
    var changes = Changes()
    changes.apply([.put(key: "x", value: []), .put(key: "y", value: [])], index: 1)
    let reading = try #require(try SimulatedState(disk: SimulatedDisk(random: .seeded(1))).beginReading())
    var bytes: [UInt8] = []
    try SnapshotStream.write(LayeredView(layers: [changes], state: reading), at: LogPosition(index: 1, term: 1)) {
      bytes += $0
    }
    bytes[try #require(bytes.firstIndex(of: UInt8(ascii: "x")))] += 2
    var reader = SnapshotStreamReader()
    #expect(throws: StoreError.self) { try reader.read(bytes[...]) }
  }

  /// Damaged or cut streams are never complete, or throw.
  @Test func damageIsNoticedOrHarmless() throws {
    for seed in sampled(UInt64(0)..<3000) {
      let random = RandomSource.seeded(seed)
      var bytes = try Self.stream(random).bytes
      bytes.removeLast(1 + Int(random.below(UInt64(bytes.count))))
      if let place = bytes.indices.last.map({ Int(random.below(UInt64($0) + 1)) }) { bytes[place] ^= 0xFF }
      var reader = SnapshotStreamReader()
      do { _ = try reader.read(bytes[...]) } catch { continue }
      #expect(!reader.isComplete, "seed \(seed)")
    }
  }
}
