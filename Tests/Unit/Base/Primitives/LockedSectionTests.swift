import CLockedSection
import Testing

@testable import Primitives

@Suite struct LockedSectionTests {
  private struct Failure: Error {}

  /// Every type of lock counts while it is held, and is released after an error.
  @Test func locksAreCountedWhileTheyAreHeld() {
    let (lock, monitor, striped) = (Locked(0), ConditionLocked(0), Striped { 0 })
    #expect(coffer_locks_held() == 0)
    let counts = lock.withLock { _ in
      [
        coffer_locks_held(), monitor.withLock { _ in coffer_locks_held() },
        striped.withCurrent { _ in coffer_locks_held() },
      ]
    }
    #expect(counts == [1, 2, 2])
    #expect(monitor.update { _ in coffer_locks_held() } == 1)
    #expect(throws: Failure.self) { try lock.withLock { _ in throw Failure() } }
    #expect(coffer_locks_held() == 0)
  }

  @Test func eachStackIsReportedOnce() {
    for _ in 0..<3 { LockedSection.report() }
    let reports = LockedSection.takeReports()
    #expect(reports.count == 1)
    #expect(reports.first?.contains("+0x") == true)
    #expect(LockedSection.takeReports() == [])
  }
}
