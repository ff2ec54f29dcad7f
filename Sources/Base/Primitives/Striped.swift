public import Glibc

/// A value in several copies, one for each carrier, each behind its own mutex. Use it for values that all requests
/// change, but few read as a whole, such as counters. Processors that change the same memory wait for each other, even
/// without a lock.
///
/// Public for the same reason as `Locked`.
public final class Striped<Value>: @unchecked Sendable {
  // Unchecked because each copy is only used while its mutex is locked.
  @usableFromInline
  let memory: UnsafeMutableRawPointer
  /// The distance between copies, a multiple of 128: processors fetch cache lines of 64 bytes in pairs.
  @inlinable
  static var stride: Int { (valueOffset + MemoryLayout<Value>.stride + 127) & ~127 }
  @inlinable
  static var valueOffset: Int {
    let alignment = MemoryLayout<Value>.alignment
    return (MemoryLayout<pthread_mutex_t>.size + alignment - 1) & ~(alignment - 1)
  }

  public init(_ make: () -> Value) {
    memory = .allocate(byteCount: Self.stride * Stripe.count, alignment: 128)
    for index in 0..<Stripe.count {
      Mutex.initialize(mutex(index))
      value(index).initialize(to: make())
    }
  }

  deinit {
    for index in 0..<Stripe.count {
      value(index).deinitialize(count: 1)
      pthread_mutex_destroy(mutex(index))
    }
    memory.deallocate()
  }

  /// The number of copies.
  public static var count: Int { Stripe.count }

  /// The index of the calling thread's copy. Use it with `with` to change the same copy later, also from another
  /// thread.
  @inlinable
  public var currentIndex: Int { Stripe.currentIndex }

  /// Changes or reads the calling thread's copy.
  @inlinable
  public func withCurrent<R, E: Error>(_ body: (inout Value) throws(E) -> R) throws(E) -> R {
    try with(Stripe.currentIndex, body)
  }

  /// Changes or reads the copy with this index.
  @inlinable
  public func with<R, E: Error>(_ index: Int, _ body: (inout Value) throws(E) -> R) throws(E) -> R {
    Mutex.lock(mutex(index))
    defer { Mutex.unlock(mutex(index)) }
    return try body(&value(index).pointee)
  }

  /// Visits all copies, one after the other. Other threads may change them meanwhile.
  @inlinable
  public func forEach<E: Error>(_ body: (inout Value) throws(E) -> Void) throws(E) {
    for index in 0..<Stripe.count { try with(index, body) }
  }

  @inlinable
  func mutex(_ index: Int) -> UnsafeMutablePointer<pthread_mutex_t> {
    precondition(index >= 0 && index < Stripe.count, "there is no such copy")
    return (memory + index * Self.stride).assumingMemoryBound(to: pthread_mutex_t.self)
  }

  @inlinable
  func value(_ index: Int) -> UnsafeMutablePointer<Value> {
    (memory + index * Self.stride + Self.valueOffset).assumingMemoryBound(to: Value.self)
  }
}
