public import Glibc

/// A value behind a mutex. Threads and fibers can wait until it meets a condition.
public final class ConditionLocked<Value>: @unchecked Sendable {
  // Unchecked because the value is only used while the mutex is locked.
  @usableFromInline
  let mutex: UnsafeMutablePointer<pthread_mutex_t>
  @usableFromInline
  let condition: UnsafeMutablePointer<pthread_cond_t>
  /// The mutex already ensures exclusive access, so the check at run time is not necessary.
  @exclusivity(unchecked)
  @usableFromInline
  var value: Value

  public init(_ value: Value) {
    self.value = value
    mutex = Mutex.make()
    condition = .allocate(capacity: 1)
    condition.initialize(to: pthread_cond_t())
    var attributes = pthread_condattr_t()
    pthread_condattr_init(&attributes)
    pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC)
    pthread_cond_init(condition, &attributes)
    pthread_condattr_destroy(&attributes)
  }

  deinit {
    pthread_cond_destroy(condition)
    condition.deallocate()
    pthread_mutex_destroy(mutex)
    mutex.deallocate()
  }

  /// Changes the value and wakes all waiting threads, so that they check their conditions again.
  @inlinable
  public func update<R, E: Error>(_ body: (inout Value) throws(E) -> R) throws(E) -> R {
    Mutex.lock(mutex)
    defer {
      // In this order, because a thread that woke up first would go to sleep again, on the mutex.
      Mutex.unlock(mutex)
      withExtendedLifetime(self) { _ = pthread_cond_broadcast(condition) }
    }
    return try body(&value)
  }

  /// Changes or reads the value without waking other threads.
  @inlinable
  public func withLock<R, E: Error>(_ body: (inout Value) throws(E) -> R) throws(E) -> R {
    Mutex.lock(mutex)
    defer { Mutex.unlock(mutex) }
    return try body(&value)
  }

  /// Waits until `ready` returns a value. `ready` is called at once and after each `update`. Returns nil after
  /// `timeout`.
  package func wait<R>(atMost timeout: TimeSpan? = nil, until ready: (inout Value) -> R?) -> R? {
    LockedSection.mustBeOutside()
    if let result = withLock(ready) { return result }
    let end = timeout.map { WallClock.monotonicNanoseconds() &+ UInt64(max(0, $0.nanoseconds)) }
    guard let fiber = Fiber.current else { return waitOnThread(until: end, ready) }
    if let outcome = Blocking.onThread(of: fiber, { waitOnThread(until: end, ready) }) { return outcome }
    return waitByPolling(until: end, ready)
  }

  /// Like `wait`, but it also pauses the other fibers of a carrier. Use it only for microseconds of another thread's
  /// work.
  package func blockThread<R>(atMost timeout: TimeSpan, until ready: (inout Value) -> R?) -> R? {
    LockedSection.mustBeOutside()
    return waitOnThread(until: Deadline(after: timeout).nanoseconds, ready)
  }

  /// For a fiber if no thread is available. It polls and lets the carrier's other fibers run between, because one of
  /// them may have to change the value.
  private func waitByPolling<R>(until end: UInt64?, _ ready: (inout Value) -> R?) -> R? {
    while true {
      poll(nil, 0, 1)
      Fiber.yield()
      if let result = withLock(ready) { return result }
      if let end, WallClock.monotonicNanoseconds() >= end { return nil }
    }
  }

  /// - Parameter end: in monotonic nanoseconds. Nil means no limit.
  private func waitOnThread<R>(until end: UInt64?, _ ready: (inout Value) -> R?) -> R? {
    var deadline = timespec()
    if let end { deadline = timespec(tv_sec: Int(end / 1_000_000_000), tv_nsec: Int(end % 1_000_000_000)) }
    Mutex.lock(mutex)
    defer { Mutex.unlock(mutex) }
    while true {
      if let result = ready(&value) { return result }
      if end == nil {
        pthread_cond_wait(condition, mutex)
      } else if pthread_cond_timedwait(condition, mutex, &deadline) == ETIMEDOUT {
        return ready(&value)
      }
    }
  }
}
