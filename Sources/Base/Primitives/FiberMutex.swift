/// A value behind a fair lock that may be held for long. Callers get it in the order of arrival, and may wait while
/// they hold it, for example for the store. Waiting fibers do not block their carriers. Use `Locked` for short
/// accesses.
package final class FiberMutex<Value>: @unchecked Sendable {
  // Unchecked because the value is only used while the lock is held.
  private struct Queue {
    var isLocked = false
    var waiting: [Latch] = []
  }

  private let queue = Locked(Queue())
  /// The lock already ensures exclusive access, so the check at run time is not necessary.
  @exclusivity(unchecked)
  private var value: Value

  package init(_ value: Value) { self.value = value }

  /// Not reentrant: a caller that already holds the lock would wait forever.
  package func withLock<R, E: Error>(_ body: (inout Value) throws(E) -> R) throws(E) -> R {
    LockedSection.mustBeOutside()
    acquire()
    defer { release() }
    return try body(&value)
  }

  private func acquire() {
    let latch = queue.withLock { queue -> Latch? in
      if !queue.isLocked {
        queue.isLocked = true
        return nil
      }
      let latch = Latch()
      queue.waiting.append(latch)
      return latch
    }
    latch?.wait()
  }

  private func release() {
    let next = queue.withLock { queue -> Latch? in
      if queue.waiting.isEmpty {
        queue.isLocked = false
        return nil
      }
      return queue.waiting.removeFirst()
    }
    next?.open()
  }
}
