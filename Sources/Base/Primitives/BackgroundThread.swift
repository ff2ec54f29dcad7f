internal import CSystem
internal import Glibc

/// A thread that another thread can wait for. It has a large guard below its stack, and a stack for crash reports.
package final class BackgroundThread: Sendable {
  private let handle: pthread_t

  private final class Body {
    let run: @Sendable () -> Void
    init(_ run: @escaping @Sendable () -> Void) { self.run = run }
  }

  /// Nil if the system cannot start another thread.
  /// - Parameter stackBytes: nil for the system's default.
  package init?(stackBytes: Int? = nil, _ run: @escaping @Sendable () -> Void) {
    var attributes = pthread_attr_t()
    pthread_attr_init(&attributes)
    defer { pthread_attr_destroy(&attributes) }
    pthread_attr_setguardsize(&attributes, coffer_stack_guard_bytes)
    if let stackBytes { pthread_attr_setstacksize(&attributes, stackBytes) }
    var handle = pthread_t()
    let body = Unmanaged.passRetained(Body(run))
    let result = pthread_create(
      &handle, &attributes,
      { argument in
        guard let argument else { return nil }
        let signalStack = coffer_signal_stack_begin()
        Unmanaged<Body>.fromOpaque(argument).takeRetainedValue().run()
        coffer_signal_stack_end(signalStack)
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
