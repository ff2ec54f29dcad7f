internal import Glibc
internal import Primitives

/// Receives the signals for the server on the main thread, one at a time.
struct Signals {
  enum SignalRequest { case stop, reload }

  private var set = sigset_t()

  /// Blocks the signals for this thread and all threads that it starts.
  init() {
    sigemptyset(&set)
    for signal in [SIGTERM, SIGINT, SIGHUP] { sigaddset(&set, signal) }
    pthread_sigmask(SIG_BLOCK, &set, nil)
    signal(SIGPIPE, SIG_IGN)
  }

  /// Waits for the next signal.
  func next() -> SignalRequest {
    var set = set
    var signal: Int32 = 0
    while sigwait(&set, &signal) != 0 {}
    return signal == SIGHUP ? .reload : .stop
  }
}
