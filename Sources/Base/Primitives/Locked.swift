public import CLockedSection
public import Glibc

@usableFromInline
enum Mutex {
  /// An adaptive mutex: it spins for a moment before it sleeps, because most locks are held for a shorter time than
  /// that.
  static func make() -> UnsafeMutablePointer<pthread_mutex_t> {
    let mutex = UnsafeMutablePointer<pthread_mutex_t>.allocate(capacity: 1)
    initialize(mutex)
    return mutex
  }

  static func initialize(_ mutex: UnsafeMutablePointer<pthread_mutex_t>) {
    var attributes = pthread_mutexattr_t()
    pthread_mutexattr_init(&attributes)
    pthread_mutexattr_settype(&attributes, Int32(PTHREAD_MUTEX_ADAPTIVE_NP))
    mutex.initialize(to: pthread_mutex_t())
    pthread_mutex_init(mutex, &attributes)
    pthread_mutexattr_destroy(&attributes)
  }

  @inlinable
  static func lock(_ mutex: UnsafeMutablePointer<pthread_mutex_t>) {
    pthread_mutex_lock(mutex)
    coffer_locks_note(1)
  }

  @inlinable
  static func unlock(_ mutex: UnsafeMutablePointer<pthread_mutex_t>) {
    coffer_locks_note(-1)
    pthread_mutex_unlock(mutex)
  }
}

/// A value behind a mutex, shared by reference. Never call out, log or wait while you hold the lock (`LockedSection`).
///
/// This type is public, like `ConditionLocked` and `ByteBuffer`, although no other package uses it: the compiler
/// specialises only public generic code for other modules, and every request uses dozens of these locks.
public final class Locked<Value>: @unchecked Sendable {
  // Unchecked because the value is only used while the mutex is locked.
  @usableFromInline
  let mutex: UnsafeMutablePointer<pthread_mutex_t>
  /// The mutex already ensures exclusive access, so the check at run time is not necessary.
  @exclusivity(unchecked)
  @usableFromInline
  var value: Value

  public init(_ value: Value) {
    self.value = value
    mutex = Mutex.make()
  }

  deinit {
    pthread_mutex_destroy(mutex)
    mutex.deallocate()
  }

  @inlinable
  public func withLock<R, E: Error>(_ body: (inout Value) throws(E) -> R) throws(E) -> R {
    Mutex.lock(mutex)
    defer { Mutex.unlock(mutex) }
    return try body(&value)
  }
}
