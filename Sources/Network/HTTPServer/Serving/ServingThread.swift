internal import CSystem
internal import Glibc
internal import Primitives

/// Starts the server's threads. They block all signals: other threads handle these, and writing to a closed socket
/// becomes an error instead of SIGPIPE.
enum ServingThread {
  private static let stackBytes = 2 << 20

  /// False if the system cannot start another thread.
  static func start(_ name: String, _ body: @escaping @Sendable () -> Void) -> Bool {
    let thread = BackgroundThread(stackBytes: stackBytes) {
      var all = sigset_t()
      sigfillset(&all)
      for signal in [SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTRAP] { sigdelset(&all, signal) }
      pthread_sigmask(SIG_BLOCK, &all, nil)
      coffer_name_thread(name)
      body()
    }
    thread?.detach()
    return thread != nil
  }
}
