import Consensus
import Glibc
import Primitives
import StorageAPI
import Testing
import TimeFixture

@testable import RaftStore

@Suite struct LogWorkerTests {
  /// Otherwise, a full node could neither follow a new leader nor remove old segments.
  @Test func otherWorkPassesEntriesThatWaitForSpace() throws {
    let disk = SimulatedDisk(random: .seeded(1))
    let settings = SegmentLog.Settings(folder: "/log", segmentBytes: 2048)
    let log = OwnedLog(
      try SegmentLog(settings, files: disk, random: .seeded(2), state: .start),
      try ElectionFile(folder: "/data", files: disk))
    try log.election.save(ElectionRecord(term: 1))
    let events = ConditionLocked<[String]>([])
    let note: @Sendable (String) -> Void = { event in events.update { $0.append(event) } }
    let reports = LogWorker.Reports(
      saved: { note("saved") }, stored: { note("stored \($0.term)") }, read: { _, _ in }, failed: { note("\($0)") },
      isFull: { note("full \($0)") })
    let worker = try LogWorker(log, reports)
    defer { worker.stop() }
    disk.state.withLock { $0.room = 0 }
    let payload = [UInt8](repeating: 1, count: 3000)
    worker.add(.append([LogEntry(index: 1, term: 1, kind: .batch, payload: payload)]))
    worker.add(.save(ElectionRecord(term: 2)))
    worker.add(.append([LogEntry(index: 1, term: 2, kind: .batch, payload: payload)]))
    #expect(events.wait(atMost: .hangLimit) { $0.count == 2 ? $0 : nil } == ["full true", "saved"])
    #expect(worker.exclusively { $0.last } == .start)
    disk.state.withLock { $0.room = nil }
    _ = events.wait(atMost: .hangLimit) { $0.count == 4 ? true : nil }
    #expect(events.withLock { Array($0.dropFirst(2)) } == ["stored 2", "full false"])
  }

  /// Otherwise, the thread that writes the state would wait forever, and the server could not stop.
  @Test func jobsEndAfterTheDiskHasFailed() throws {
    let disk = SimulatedDisk(random: .seeded(1))
    let log = OwnedLog(
      try SegmentLog(SegmentLog.Settings(folder: "/log"), files: disk, random: .seeded(2), state: .start),
      try ElectionFile(folder: "/data", files: disk))
    let worker = try LogWorker(
      log, LogWorker.Reports(saved: {}, stored: { _ in }, read: { _, _ in }, failed: { _ in }, isFull: { _ in }))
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
    #expect(isDone.wait(atMost: .hangLimit) { $0 ? true : nil } == true)
    worker.stop()
  }
}
