import Primitives
import Testing

@testable import FileAuditDevice

struct BackgroundSyncTests {
  private let count = ConditionLocked(0)

  private func write(_ bytes: Int, to syncs: BackgroundSync) {
    syncs.didWrite(bytes) { [count] in count.update { $0 += 1 } }
  }

  @Test func smallEntriesShareOneSyncWhenTheFileIsRetired() {
    let syncs = BackgroundSync(delay: .hours(1))
    for _ in 0..<100 { write(1000, to: syncs) }
    #expect(!syncs.waitUntilDone(atMost: .milliseconds(20)))
    #expect(count.withLock { $0 } == 0)
    syncs.retire()
    #expect(syncs.waitUntilDone(atMost: .minutes(2)))
    #expect(count.withLock { $0 } == 1)
  }

  @Test func aBusyLogIsSyncedWithoutDelay() {
    let syncs = BackgroundSync(delay: .hours(1))
    write(BackgroundSync.maxBytes - 1, to: syncs)
    #expect(!syncs.waitUntilDone(atMost: .milliseconds(20)))
    write(1, to: syncs)
    #expect(syncs.waitUntilDone(atMost: .minutes(2)))
    #expect(count.withLock { $0 } == 1)
  }

  @Test func aQuietLogIsSyncedOnceAfterTheDelay() {
    let syncs = BackgroundSync(delay: .milliseconds(1))
    write(1, to: syncs)
    #expect(syncs.waitUntilDone(atMost: .minutes(2)))
    syncs.retire()
    #expect(syncs.waitUntilDone(atMost: .zero))
    #expect(count.withLock { $0 } == 1)
  }

  @Test func anEntryThatComesDuringASyncGetsAnother() {
    let syncs = BackgroundSync(delay: .milliseconds(1))
    syncs.didWrite(1) { [count] in
      if count.withLock({ $0 }) == 0 { syncs.didWrite(1) {} }
      count.update { $0 += 1 }
    }
    #expect(syncs.waitUntilDone(atMost: .minutes(2)))
    #expect(count.withLock { $0 } == 2)
  }
}
