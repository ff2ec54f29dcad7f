/// A pool of threads for work that would block a carrier. It grows as needed.
package final class HelperThreads: Sendable {
  private final class Helper: Sendable {
    private let job = ConditionLocked<(@Sendable () -> Void)?>(nil)

    func give(_ work: @escaping @Sendable () -> Void) { job.update { $0 = work } }

    /// Nil after the timeout.
    func take(atMost timeout: TimeSpan? = nil) -> (@Sendable () -> Void)? {
      job.wait(atMost: timeout) { job in
        defer { job = nil }
        return job
      }
    }
  }

  private struct Pool {
    /// A stack: the thread that became free last gets the next job, so that the others can end.
    var free: [Helper] = []
    var isClosed = false
  }

  /// A thread ends after this time without work.
  private static let timeout = TimeSpan.seconds(10)

  private let pool = Locked(Pool())
  private let startThread: @Sendable (@escaping @Sendable () -> Void) -> Bool

  /// - Parameter startThread: returns false if the system cannot start another thread.
  package init(startThread: @escaping @Sendable (@escaping @Sendable () -> Void) -> Bool) {
    self.startThread = startThread
  }

  /// False if no thread is available.
  func run(_ job: @escaping @Sendable () -> Void) -> Bool {
    if let helper = pool.withLock({ $0.free.popLast() }) {
      helper.give(job)
      return true
    }
    let helper = Helper()
    return startThread { [self] in
      job()
      work(helper)
    }
  }

  /// Ends the free threads now, and the others after their work.
  package func close() {
    let free = pool.withLock { pool in
      pool.isClosed = true
      defer { pool.free = [] }
      return pool.free
    }
    for helper in free { helper.give {} }
  }

  private func work(_ helper: Helper) {
    while true {
      let stays = pool.withLock { pool in
        if !pool.isClosed { pool.free.append(helper) }
        return !pool.isClosed
      }
      guard stays else { return }
      var job = helper.take(atMost: Self.timeout)
      if job == nil {
        let isRemoved = pool.withLock { pool in
          guard let index = pool.free.firstIndex(where: { $0 === helper }) else { return false }
          pool.free.remove(at: index)
          return true
        }
        if isRemoved { return }
        // Another thread has removed the helper from the pool and gives it a job now.
        job = helper.take()
      }
      job?()
    }
  }
}
