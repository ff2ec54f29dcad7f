import Consensus
import FolderFixture
import Glibc
import Primitives
import StorageAPI
import Testing

@testable import RaftStore

/// Megabytes of entries, which may end with an error.
private struct Generated: StoreContents {
  var isBroken = false

  func forEach(_ body: (_ key: [UInt8], _ value: [UInt8]) throws -> Void) throws {
    for number in 10..<50 { try body(Array("new/\(number)".utf8), [UInt8](repeating: UInt8(number), count: 100_000)) }
    if isBroken { throw StoreError.damaged("the end is missing") }
  }
}

@Suite struct RestoringTests {
  /// The volume can be full by then.
  @Test func adoptingANewStateCreatesNoFile() throws {
    let folder = TemporaryFolder()
    let present = try LMDBState(folder: folder.path + "/state")
    defer { present.close() }
    let successor = try present.successor()
    try successor.finish(at: LogPosition(index: 2, term: 1))
    // While it is open, no new file can get its number.
    let prepared = open(folder.path + "/state/successor/lock.mdb", O_RDONLY | O_CLOEXEC)
    defer { close(prepared) }
    try successor.adopt().close()
    var (before, after) = (stat(), stat())
    #expect(fstat(prepared, &before) == 0 && stat(folder.path + "/state/lock.mdb", &after) == 0)
    #expect(before.st_ino == after.st_ino)
  }

  @Test func theStateIsReplacedCompletelyOrNotAtAll() throws {
    let folder = TemporaryFolder()
    let settings = RaftStoreSettings(folder: folder.path, nodeID: "n1")
    let store = try RaftStore.open(settings) { _, _ in }
    _ = try store.commit(WriteBatch(writes: [.put(key: "old", value: [1])]))
    try store.flush()
    #expect(throws: StoreError.damaged("the end is missing")) { try store.replaceAll(Generated(isBroken: true)) }
    #expect(try store.list("", after: nil, limit: 9) == ["old"])
    #expect(access(folder.path + "/state/successor", F_OK) != 0)
    do {
      // A client that is saving a snapshot neither delays the restore nor gets its data.
      let snapshot = try store.snapshot()
      _ = try store.replaceAll(Generated())
      var keys: [[UInt8]] = []
      try snapshot.forEach { key, _ in keys.append(key) }
      #expect(keys == [Array("old".utf8)])
    }
    _ = try store.commit(WriteBatch(writes: [.put(key: "later", value: [1])]))
    store.close()
    let reopened = try RaftStore.open(settings) { _, _ in }
    defer { reopened.close() }
    #expect(try reopened.list("", after: nil, limit: 9) == ["later", "new/"])
    #expect(try reopened.get("new/49")?.bytes.last == 49)
  }
}
