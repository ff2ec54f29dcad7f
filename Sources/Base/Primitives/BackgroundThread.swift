internal import Glibc

/// A thread that another thread can wait for.
package final class BackgroundThread: Sendable {
  private let handle: pthread_t

  private final class Body {
    let run: @Sendable () -> Void
    init(_ run: @escaping @Sendable () -> Void) { self.run = run }
  }

  /// Nil if the system cannot start another thread.
  package init?(_ run: @escaping @Sendable () -> Void) {
    var handle = pthread_t()
    let body = Unmanaged.passRetained(Body(run))
    let result = pthread_create(
      &handle, nil,
      { argument in
        guard let argument else { return nil }
        Unmanaged<Body>.fromOpaque(argument).takeRetainedValue().run()
        return nil
      }, body.toOpaque())
    guard result == 0 else {
      body.release()
      return nil
    }
    self.handle = handle
  }

  /// Waits until the thread has ended. Call it once.
  package func join() { pthread_join(handle, nil) }

  /// Call this instead of `join` if no thread waits for this one.
  package func detach() { pthread_detach(handle) }
}
