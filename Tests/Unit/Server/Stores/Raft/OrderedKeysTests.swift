import Primitives
import StorageAPI
import Testing

@testable import RaftStore

struct OrderedKeysTests {
  private final class CountingState: StateReading {
    var keys = KeyTable<Bool>()
    var searches = 0

    func firstKey(from start: [UInt8]) -> [UInt8]? {
      searches += 1
      return keys.first(from: start)?.key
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
}
