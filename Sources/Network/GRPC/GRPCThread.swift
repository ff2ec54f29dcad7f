internal import CSystem
internal import Glibc
internal import Primitives

/// Starts the threads of clients and servers. They leave the signals of the process to other threads.
enum GRPCThread {
  private static let stackBytes: Int = 2 << 20

  static func start(_ name: String, _ body: @escaping @Sendable () -> Void) throws(GRPCError) {
    let thread = BackgroundThread(stackBytes: stackBytes) {
      var blocked = sigset_t()
      sigfillset(&blocked)
      for signal in [SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTRAP] { sigdelset(&blocked, signal) }
      pthread_sigmask(SIG_BLOCK, &blocked, nil)
      coffer_name_thread(name)
      body()
    }
    guard let thread else { throw .connection("no thread is available") }
    thread.detach()
  }
}
