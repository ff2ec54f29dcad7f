import FolderFixture
import Primitives
import StorageAPI
import Testing

@testable import RaftStore

@Suite struct CommitProgressTests {
  private func observations(_ progress: inout CommitProgress, at times: UInt64...) -> [CommitStall?] {
    times.map { progress.observe(at: $0, clusterObstacle: nil) }
  }

  @Test func theOldestCommitCountsWhileOthersPass() {
    var progress = CommitProgress()
    progress.beginCommit(at: 100)
    #expect(observations(&progress, at: 109, 110) == [nil, .unexplained])
    progress.beginCommit(at: 120)
    progress.endCommit(begunAt: 120)
    #expect(observations(&progress, at: 129, 130) == [.unexplained, .stuck])
    progress.endCommit(begunAt: 100)
    #expect(observations(&progress, at: 131) == [nil])
  }

  @Test func aDiskOrAQuorumExplainsAnyWait() {
    var progress = CommitProgress()
    progress.beginCommit(at: 0)
    progress.beginDiskCall()
    #expect(observations(&progress, at: 10, 1000) == [.disk, .disk])
    progress.endDiskCall()
    #expect(progress.observe(at: 2000, clusterObstacle: .quorum) == .quorum)
    #expect(observations(&progress, at: 3000, 3020) == [.unexplained, .stuck])
  }

  @Test func aLongLineThatMovesIsNotStuck() {
    var progress = CommitProgress()
    for _ in 0..<10 { progress.beginCommit(at: 0) }
    for time in stride(from: UInt64(15), to: 150, by: 15) {
      #expect(observations(&progress, at: time) == [.unexplained])
      progress.endCommit(begunAt: 0)
    }
  }

  /// This store has no thread that flushes, so a writer beyond the limit waits until the test does that.
  @Test func aWriterWithoutCapacityIsStuckAndDoesNotBlockTheFlush() throws {
    let folder = TemporaryFolder()
    var settings = RaftStoreSettings(folder: folder.path, nodeID: "n1")
    settings.maxPendingBytes = 1
    let store = try RaftStore(
      settings, files: LocalFileSystem(), state: LMDBState(folder: folder["state"]), random: .seeded(1)
    ) { _, _ in }
    defer { store.close() }
    _ = try store.commit(WriteBatch(writes: [.put(key: "a", value: [1])]))
    let thread = BackgroundThread { _ = try? store.commit(WriteBatch(writes: [.put(key: "b", value: [2])])) }
    let writer = try #require(thread)
    let later = WallClock.monotonicNanoseconds() / 1_000_000_000 + 1000
    while store.stall(at: later) == nil { WallClock.blockThread(for: .milliseconds(1)) }
    #expect(store.stall(at: later + CommitProgress.stuckTime) == .stuck)
    // Removing old segments needs the commit queue.
    store.exclusively {}
    try store.flush()
    writer.join()
    #expect(try store.get("b")?.bytes == [2])
    #expect(store.stall(at: later) == nil)
  }
}
