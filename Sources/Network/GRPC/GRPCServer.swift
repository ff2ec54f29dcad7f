internal import Glibc
internal import Primitives

/// Serves unary calls on a Unix socket. It closes with the last reference.
package final class GRPCServer: Sendable {
  package typealias Handler = @Sendable (_ method: String, _ request: [UInt8]) throws(GRPCStatus) -> [UInt8]

  private let path: String
  private let acceptor: Acceptor

  /// Creates the socket, for its owner alone. Clients wait until `serve`.
  package convenience init(unixPath: String) throws(GRPCError) {
    try self.init(unixPath: unixPath, limits: GRPCLimits())
  }

  init(unixPath: String, limits: GRPCLimits) throws(GRPCError) {
    let wakeup = try Wakeup()
    acceptor = Acceptor(try UnixSocket.listen(at: unixPath), wakeup: wakeup, limits: limits)
    path = unixPath
  }

  deinit { close() }

  /// Returns at once. Call it once.
  /// - Parameter handler: may block. It does not run for a call that the client has given up while it waited.
  package func serve(credentials: GRPCCredentials, handler: @escaping Handler) throws(GRPCError) {
    try acceptor.start(credentials: credentials, handler: handler)
  }

  /// Removes the socket, and ends the connections and threads. Running handlers continue, but their replies are lost.
  package func close() { if acceptor.close() { unlink(path) } }
}

/// The part of a server that its threads own, so that they do not keep the server open.
private final class Acceptor: Sendable {
  private struct State {
    /// Nil once the server is closed.
    var listener: (socket: Descriptor, wakeup: Wakeup)?
    var connections: [GRPCSessionConnection] = []
    var isServing: Bool = false
  }

  private let state: Locked<State>
  private let limits: GRPCLimits
  /// One for all connections, because the requests of a closed one can still be running.
  private let budget: ByteBudget
  private let pool: ThreadPool

  init(_ socket: Descriptor, wakeup: Wakeup, limits: GRPCLimits) {
    state = Locked(State(listener: (socket, wakeup)))
    self.limits = limits
    budget = ByteBudget(limits.maxBufferedBytes)
    pool = ThreadPool(
      maxThreads: limits.maxRunningHandlers, maxWaiting: limits.maxCalls, idleTimeout: limits.idleThreadTimeout
    ) { ServingThread.start("grpc-handler", $0) }
  }

  func start(credentials: GRPCCredentials, handler: @escaping GRPCServer.Handler) throws(GRPCError) {
    try state.withLock { state throws(GRPCError) in
      guard state.listener != nil, !state.isServing else { throw .connection("the server is closed or already serves") }
      state.isServing = true
    }
    try GRPCThread.start("grpc-listener") { [self] in
      while let (listener, wakeup) = state.withLock({ $0.listener }) {
        guard wakeup.wait(for: POLLIN, on: listener, until: .never) != 0 else { continue }
        do throws(GRPCError) {
          let connection = try GRPCSessionConnection(
            try UnixSocket.accept(from: listener), credentials: credentials, limits: limits, budget: budget
          ) { [pool] request, connection in Self.dispatch(request, of: connection, to: handler, in: pool) }
          try admit(connection)
        } catch {
          // The listener stays readable while descriptors are lacking, and a refused client may return at once.
          WallClock.blockThread(for: .milliseconds(20))
        }
      }
    }
  }

  /// False if it was closed already.
  func close() -> Bool {
    let (listener, connections) = state.withLock { ($0.listener.take(), $0.connections) }
    listener?.wakeup.signal()
    for connection in connections { connection.close() }
    pool.close()
    return listener != nil
  }

  private func admit(_ connection: GRPCSessionConnection) throws(GRPCError) {
    try state.withLock { state throws(GRPCError) in
      guard state.listener != nil, state.connections.count < limits.maxConnections else {
        throw .connection("too many connections")
      }
      state.connections.append(connection)
    }
    do {
      try GRPCThread.start("grpc-server") { [self] in
        if (try? connection.handshake(until: Deadline(after: limits.handshakeTimeout))) != nil { connection.run() }
        remove(connection)
      }
    } catch {
      remove(connection)
      throw error
    }
  }

  private func remove(_ connection: GRPCSessionConnection) {
    state.withLock { $0.connections.removeAll { $0 === connection } }
  }

  private static func dispatch(
    _ request: ServedRequest, of connection: GRPCSessionConnection, to handler: @escaping GRPCServer.Handler,
    in pool: ThreadPool
  ) {
    let isAccepted = pool.run {
      guard connection.satisfies({ $0.isAwaited(request.id) }) else { return }
      let result = Result { () throws(GRPCStatus) in try handler(request.method, request.message.bytes) }
      try? connection.submit { $0.respond(to: request.id, with: result) }
    }
    guard !isAccepted else { return }
    let status = GRPCStatus(.resourceExhausted, "too many calls at once")
    try? connection.submit { $0.respond(to: request.id, with: .failure(status)) }
  }
}
