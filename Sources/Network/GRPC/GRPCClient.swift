package import Primitives

/// One connection to a gRPC server on a Unix socket, for many threads at once. It never reconnects, and never repeats
/// a call. It closes with the last reference.
package final class GRPCClient: Sendable {
  let connection: GRPCSessionConnection

  /// Returns once both sides have accepted the other's certificate.
  /// - Parameter peerProcess: the process that must be listening. Nothing is sent to another one.
  package convenience init(
    unixPath: String, credentials: GRPCCredentials, peerProcess: Int32?, until end: Deadline
  ) throws(GRPCError) {
    let socket = try UnixSocket.connect(to: unixPath, process: peerProcess, until: end)
    try self.init(socket, credentials: credentials, limits: GRPCLimits(), until: end)
  }

  init(_ socket: Descriptor, credentials: GRPCCredentials, limits: GRPCLimits, until end: Deadline) throws(GRPCError) {
    let budget = ByteBudget(limits.maxBufferedBytes)
    connection = try GRPCSessionConnection(socket, credentials: credentials, limits: limits, budget: budget)
    try connection.handshake(until: end)
    try GRPCThread.start("grpc-client") { [connection] in connection.run() }
  }

  deinit { close() }

  /// Whether new calls are possible. A call can fail with `connection` while this stays true, such as after a reset.
  package var isOpen: Bool { connection.satisfies { $0.acceptsCalls } }

  /// Blocks until the reply has arrived.
  /// - Parameters:
  ///   - method: such as `/pb.Backend/Setup`.
  ///   - ifSlow: runs on the calling thread if there is no reply after that time.
  package func call(
    _ method: String, _ request: [UInt8], headers: [(name: String, value: String)] = [], until end: Deadline,
    ifSlow: (after: TimeSpan, run: () -> Void)? = nil
  ) throws(GRPCError) -> [UInt8] {
    guard !end.hasPassed else { throw .timeout }
    let headers = Self.headers(for: method) + [("grpc-timeout", Self.timeoutText(end.remaining))] + headers
    let outcome = GRPCCallState.Outcome(nil)
    let id = try connection.submit { session throws(GRPCError) in
      try session.start(.unary(outcome), headers: headers, request: request)
    }
    if let ifSlow, outcome.wait(atMost: min(ifSlow.after, end.remaining), until: { $0 }) == nil { ifSlow.run() }
    let result = withExtendedLifetime(self) { outcome.wait(atMost: end.remaining) { $0 } }
    switch result {
    case .success(let reply): return reply
    // The server knows the deadline, too, and reports it in ways of its own.
    case .failure(let error): throw end.hasPassed ? .timeout : error
    case nil:
      try? connection.submit { $0.end(id, with: .failure(.timeout)) }
      throw .timeout
    }
  }

  /// Starts a call with any number of messages in both directions. It lasts until the server ends it or the client
  /// closes, also without a reference to the stream.
  /// - Parameter receive: runs on the thread that reads the connection, so it must not wait.
  package func openStream(
    _ method: String, receive: @escaping @Sendable ([UInt8]) -> Void
  ) throws(GRPCError) -> GRPCStream {
    let id = try connection.submit { session throws(GRPCError) in
      try session.start(.stream(receive: receive), headers: Self.headers(for: method), request: nil)
    }
    return GRPCStream(id: id, connection: connection)
  }

  /// Fails all running calls at once.
  package func close() { connection.close() }

  private static func headers(for method: String) -> [GRPCSession.Header] {
    [
      (":method", "POST"), (":scheme", "https"), (":path", method), (":authority", "localhost"),
      ("content-type", "application/grpc"), ("te", "trailers"),
    ]
  }

  /// At most eight digits and a unit. It is rounded up, so that the server does not give up before the client.
  static func timeoutText(_ span: TimeSpan) -> String {
    let largest: Int64 = 99_999_999
    let milliseconds = span.nanoseconds / 1_000_000 + 1
    return milliseconds <= largest ? "\(milliseconds)m" : "\(min(span.seconds + 1, largest))S"
  }
}
