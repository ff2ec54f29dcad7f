internal import CSystem
internal import Glibc

/// Starts the threads that serve sockets. They block all signals: other threads handle these, and writing to a closed
/// socket becomes an error instead of SIGPIPE.
package enum ServingThread {
  private static let stackBytes = 2 << 20

  /// False if the system cannot start another thread.
  package static func start(_ name: String, _ body: @escaping @Sendable () -> Void) -> Bool {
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
