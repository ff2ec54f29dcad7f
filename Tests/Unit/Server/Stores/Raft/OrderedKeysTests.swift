import Primitives
import StorageAPI
import Testing

@testable import RaftStore

struct OrderedKeysTests {
  private final class CountingState: StateReading {
    var keys = KeyTable<Bool>()
    var searches = 0
    var keysRead = 0

    func firstKey(from start: [UInt8]) -> [UInt8]? {
      searches += 1
      return keys.first(from: start)?.key
    }

    func keys(from start: [UInt8], withPrefix prefix: [UInt8], limit: Int) -> [[UInt8]] {
      let found = sequence(first: firstKey(from: start)) { $0.map { self.keys.first(from: $0 + [0])?.key } }
        .prefix(limit).compactMap(\.self).filter { $0.starts(with: prefix) }
      keysRead += found.count
      return found
    }

    func value(_ key: [UInt8]) -> StoredValue? { nil }
    func entries(from start: [UInt8]) -> [StateEntry] { [] }
    func end() {}
  }

  @Test func aFolderIsListedWithoutTheDeletionsBehindIt() throws {
    let state = CountingState()
    let deleted = (0..<100).map { "b/\($0)" }
    for key in ["a/1", "a/2", "c"] + deleted { state.keys.set(Array(key.utf8), true) }
    var changes = Changes()
    changes.apply((["a/2"] + deleted).map { .delete(key: $0) }, index: 1)
    var keys = OrderedKeys(LayeredView(layers: [changes], state: state), prefix: Array("a/".utf8))
    let names = try FolderListing.names(below: "a/", after: nil, limit: .max) { try keys.first(from: $0) }
    #expect(names == ["1"])
    #expect(state.searches == 3)
  }

  @Test(arguments: [("", 20, 1000), ("/secret", 1010, 2500)])
  func aFolderIsReadInLargeStepsButNotItsSubfolders(inner: String, mostSearches: Int, mostKeys: Int) throws {
    let state = CountingState()
    for number in 0..<1000 {
      for copy in 0..<(inner.isEmpty ? 1 : 10) { state.keys.set(Array("a/\(number)\(inner)\(copy)".utf8), true) }
    }
    var keys = OrderedKeys(LayeredView(layers: [], state: state), prefix: Array("a/".utf8))
    let names = try FolderListing.names(below: "a/", after: nil, limit: .max) { try keys.first(from: $0) }
    #expect(names.count == 1000)
    #expect(state.searches <= mostSearches && state.keysRead <= mostKeys)
  }
}
