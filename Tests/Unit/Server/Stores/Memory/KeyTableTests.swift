import Primitives
import StorageAPI
import Testing

@Suite struct KeyTableTests {
  /// The table grows and shrinks in turns, so chunks split, lose their first keys and disappear.
  @Test(arguments: [2, 5, 128]) func agreesWithASortedList(chunkLimit: Int) {
    let endings: [[UInt8]] = [[], [0], [0, 0], [255]]
    let keys: [[UInt8]] = [[]] + (UInt8(0)..<10).flatMap { first in endings.map { [first * 25] + $0 } }
    var values = [Int?](repeating: nil, count: keys.count)
    var table = KeyTable<Int>(chunkLimit: chunkLimit)
    var state: UInt64 = 1
    func pick() -> Int {
      state = state &* 6_364_136_223_846_793_005 &+ 1
      return Int(state >> 33) % keys.count
    }
    for step in 0..<3000 {
      let changed = pick()
      let adds = step % 300 < 100 && step % 4 != 0
      let old = adds ? table.set(keys[changed], step) : table.remove(keys[changed])
      #expect(old == values[changed])
      values[changed] = adds ? step : nil

      let present = keys.indices.filter { values[$0] != nil }
      let probe = pick()
      let next = present.first { $0 >= probe }.map { keys[$0] }
      let previous = present.last { $0 <= probe }.map { keys[$0] }
      #expect(table[keys[probe]] == values[probe])
      #expect(table.first(from: keys[probe])?.key == next)
      #expect(table.last(upTo: keys[probe])?.key == previous)
      #expect(table.count == present.count)
    }
  }
}
