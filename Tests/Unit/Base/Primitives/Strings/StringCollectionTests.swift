import Primitives
import StringFixture
import Testing

struct StringCollectionTests {
  @Test(arguments: Forms.pairs) func aMapHasAValueForEachForm(a: String, b: String) {
    var map: StringMap<Int> = [a: 1, b: 2]
    #expect(map[a] == 1 && map[b] == 2 && map.count == 2)
    map[a, default: 0] += 10
    map[b] = nil
    #expect(map[a] == 11 && map[b] == nil && map.keys.contains(a) && !map.keys.contains(b))
    #expect(map.updateValue(3, forKey: b) == nil && map.removeValue(forKey: a) == 11)
    #expect(map == [b: 3] && map != [a: 3] && map.map(\.key) == [b])
  }

  @Test(arguments: Forms.pairs) func valuesOfAMapAreComparedToo(a: String, b: String) {
    withByteComparison {
      let map: StringMap<String> = ["x": a]
      #expect(map == ["x": a] && map != ["x": b])
      #expect(map as StringMap<String>? != ["x": b])
    }
  }

  @Test func mapsAreMadeAndJoined() {
    let grouped = StringMap(grouping: ["k\u{F6}ln", "ko\u{308}ln", "k\u{F6}ln"]) { $0 }
    #expect(grouped.mapValues(\.count) == ["k\u{F6}ln": 2, "ko\u{308}ln": 1])
    var sums = StringMap([("a", 1), ("a", 2), ("a\r\n", 4)], uniquingKeysWith: +)
    #expect(sums == ["a": 3, "a\r\n": 4])
    sums.merge(["a": 5, "a\n": 6]) { $0 + $1 }
    #expect(sums.filter { $0.value > 4 } == ["a": 8, "a\n": 6])
    let large: StringMap<Int> = sums.compactMapValues { $0 > 6 ? $0 : nil }
    #expect(large.values.reduce(0, +) == 8)
  }

  @Test(arguments: Forms.pairs) func aSetHoldsBothForms(a: String, b: String) {
    var set: StringSet = [a]
    #expect(set.contains(a) && !set.contains(b))
    #expect(set.insert(b).inserted && !set.insert(a).inserted && set.count == 2)
    #expect(set.remove(a) == a && set == [b] && set != [a])
  }

  @Test func setsAreCompared() {
    let one: StringSet = ["k\u{F6}ln", "a"]
    let other: StringSet = ["ko\u{308}ln", "a"]
    #expect(one.union(other).count == 3 && one.intersection(other) == ["a"] && one.subtracting(other) == ["k\u{F6}ln"])
    #expect(!one.isSubset(of: other) && !one.isSuperset(of: other) && !one.isDisjoint(with: other))
    #expect(one.isSuperset(of: ["a"]) && one.sorted() == ["a", "k\u{F6}ln"])
  }
}
