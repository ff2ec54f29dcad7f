import Primitives
import Testing
import TimeFixture

@Suite struct ThreadPoolTests {
  private let isOpen = ConditionLocked(false)
  private let done = Locked(0)
  private let start: @Sendable (@escaping ThreadPool.Job) -> Bool = { BackgroundThread($0)?.detach() != nil }

  private var job: ThreadPool.Job {
    { [isOpen, done] in
      _ = isOpen.wait(atMost: .hangLimit) { $0 ? true : nil }
      done.withLock { $0 += 1 }
    }
  }

  @Test func limitsJobsAndEndsIdleThreads() {
    let pool = ThreadPool(maxThreads: 2, maxWaiting: 3, idleTimeout: .milliseconds(1), startThread: start)
    #expect((0..<6).map { _ in pool.run(job) } == [true, true, true, true, true, false])
    #expect(pool.threadCount == 2)
    isOpen.update { $0 = true }
    #expect(eventually { pool.threadCount == 0 })
    // These arrive at about the time at which the thread ends.
    for count in 6..<50 { #expect(pool.run(job) && eventually { done.withLock { $0 } == count }) }
  }

  @Test func closingEndsIdleThreads() {
    let pool = ThreadPool(idleTimeout: .hours(1), startThread: start)
    for _ in 0..<10 { #expect(pool.run {}) }
    pool.close()
    #expect(!pool.run {})
    #expect(eventually { pool.threadCount == 0 })
  }

  @Test func aJobWaitsOnlyForAThreadThatExists() {
    let canStart = Locked(false)
    let pool = ThreadPool(maxWaiting: 1) { [start] in canStart.withLock { exchange(&$0, with: false) } && start($0) }
    #expect(!pool.run(job))
    canStart.withLock { $0 = true }
    #expect((0..<3).map { _ in pool.run(job) } == [true, true, false])
    isOpen.update { $0 = true }
    #expect(eventually { done.withLock { $0 } == 2 })
    pool.close()
  }
}
