internal import Primitives

/// Starts the threads of clients and servers.
enum GRPCThread {
  static func start(_ name: String, _ body: @escaping @Sendable () -> Void) throws(GRPCError) {
    guard ServingThread.start(name, body) else { throw .connection("no thread is available") }
  }
}
