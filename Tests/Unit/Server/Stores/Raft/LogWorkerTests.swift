import Consensus
import Glibc
import Primitives
import StorageAPI
import Testing

@testable import RaftStore

@Suite struct LogWorkerTests {
  /// Otherwise, the thread that writes the state would wait forever, and the server could not stop.
  @Test func jobsEndAfterTheDiskHasFailed() throws {
    let disk = SimulatedDisk(random: .seeded(1))
    let log = OwnedLog(
      try SegmentLog(SegmentLog.Settings(folder: "/log"), files: disk, random: .seeded(2), state: .start),
      try ElectionFile(folder: "/data", files: disk))
    let worker = try LogWorker(
      log, LogWorker.Reports(saved: {}, stored: { _ in }, read: { _, _ in }, failed: { _ in }, isFull: {}))
    let (hasBegun, mayEnd, isDone) = (Latch(), Latch(), ConditionLocked(false))
    BackgroundThread {
      _ = worker.exclusively { _ in
        hasBegun.open()
        mayEnd.wait()
      }
    }?.detach()
    hasBegun.wait()
    disk.state.withLock { $0.failsNextSync = true }
    worker.add(.append([LogEntry(index: 1, term: 1, kind: .barrier, payload: [])]))
    BackgroundThread {
      _ = worker.exclusively { _ in }
      isDone.update { $0 = true }
    }?.detach()
    while worker.waitingCount < 2 { sched_yield() }
    mayEnd.open()
    #expect(isDone.wait(atMost: .seconds(10)) { $0 ? true : nil } == true)
    worker.stop()
  }
}
