internal import Glibc
package import Primitives

/// Receives the signals for a program that keeps running, on one thread, one at a time.
package struct Signals: Sendable {
  package enum SignalRequest: Sendable { case stop, reload }

  private var set = sigset_t()

  /// Blocks the signals for this thread and all threads that it starts.
  package init() {
    sigemptyset(&set)
    for signal in [SIGTERM, SIGINT, SIGHUP] { sigaddset(&set, signal) }
    pthread_sigmask(SIG_BLOCK, &set, nil)
    signal(SIGPIPE, SIG_IGN)
  }

  /// Waits for the next signal.
  package func next() -> SignalRequest {
    var set = set
    var signal: Int32 = 0
    while sigwait(&set, &signal) != 0 {}
    return signal == SIGHUP ? .reload : .stop
  }

  /// Nil if no signal comes in this time.
  package func next(within limit: TimeSpan) -> SignalRequest? {
    var set = set
    let nanoseconds = Int(clamping: max(0, limit.nanoseconds))
    var time = timespec(tv_sec: nanoseconds / 1_000_000_000, tv_nsec: nanoseconds % 1_000_000_000)
    let signal = sigtimedwait(&set, nil, &time)
    return signal < 0 ? nil : signal == SIGHUP ? .reload : .stop
  }
}
