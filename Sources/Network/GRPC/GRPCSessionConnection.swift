internal import Glibc
internal import Primitives

/// A session over TLS, which many threads share.
///
/// One thread waits for the socket and reads. A thread that has something to send writes it itself, under the lock and
/// without waiting. It wakes the reading thread only if the other side does not take everything at once.
final class GRPCSessionConnection: Sendable {
  typealias RequestHandler = @Sendable (ServedRequest, GRPCSessionConnection) -> Void

  /// Limits how long a large message keeps the lock.
  private static let batchBytes: Int = 128 << 10

  private struct Link {
    let channel: TLSChannel
    let session: GRPCSession
    let socket: Descriptor
    let wakeup: Wakeup
    var wantsToWrite: Bool = true
    /// When the other side must have taken more. Never, if nothing waits for it.
    var writeDeadline: Deadline = .never
  }

  private enum State {
    case open(Link)
    case closed(GRPCError)
  }

  private let state: Locked<State>
  private let writeTimeout: TimeSpan
  private let onRequest: RequestHandler?

  /// - Parameter onRequest: makes this the side of the server. It must not wait.
  init(
    _ socket: Descriptor, credentials: GRPCCredentials, limits: GRPCLimits, budget: ByteBudget,
    onRequest: RequestHandler? = nil
  ) throws(GRPCError) {
    let link = Link(
      channel: try TLSChannel(socket, credentials: credentials, isServer: onRequest != nil),
      session: try GRPCSession(isServer: onRequest != nil, limits: limits, budget: budget), socket: socket,
      wakeup: try Wakeup())
    state = Locked(.open(link))
    writeTimeout = limits.writeTimeout
    self.onRequest = onRequest
  }

  // MARK: For the thread that reads

  /// Returns when TLS is established and the other side has sent its settings.
  func handshake(until end: Deadline) throws(GRPCError) {
    while try !inspect({ $0.session.hasPeerSettings }) {
      if end.hasPassed { close(.timeout) }
      try step(until: end)
    }
  }

  /// Returns when the connection is closed.
  func run() { while (try? step(until: .never)) != nil {} }

  private func step(until end: Deadline) throws(GRPCError) {
    let seen = try inspect { $0 }
    let events = seen.wantsToWrite ? POLLIN | POLLOUT : POLLIN
    let ready = seen.wakeup.wait(for: events, on: seen.socket, until: min(end, seen.writeDeadline))
    try change { link throws(GRPCError) in
      if ready & ~POLLOUT != 0 { try link.channel.receive(link.session.receive) }
      try flush(&link)
    }
  }

  // MARK: For all threads

  /// Lets `body` use the session, and sends what results from that. An error of `body` leaves the connection open.
  func submit<Value>(_ body: (GRPCSession) throws(GRPCError) -> Value) throws(GRPCError) -> Value {
    try change { link throws(GRPCError) in
      let result = Result { () throws(GRPCError) in try body(link.session) }
      let wantedToWrite = link.wantsToWrite
      let hadDeadline = link.writeDeadline != .never
      try flush(&link)
      if link.wantsToWrite && !wantedToWrite || link.writeDeadline != .never && !hadDeadline { link.wakeup.signal() }
      return result
    }.get()
  }

  /// False if the connection is closed.
  func satisfies(_ condition: (GRPCSession) -> Bool) -> Bool { (try? inspect { condition($0.session) }) ?? false }

  /// Fails all calls with this error, and ends the thread that reads.
  func close(_ error: GRPCError = .connection("the connection is closed")) {
    try? change { _ throws(GRPCError) in throw error }
  }

  private func inspect<Value>(_ body: (Link) -> Value) throws(GRPCError) -> Value {
    try state.withLock { state throws(GRPCError) in
      switch state {
      case .open(let link): return body(link)
      case .closed(let error): throw error
      }
    }
  }

  /// Runs `body` under the lock, and delivers the events outside of it. An error of `body` closes the connection.
  private func change<Value>(_ body: (inout Link) throws(GRPCError) -> Value) throws(GRPCError) -> Value {
    var events: [SessionEvent] = []
    var ended: [GRPCCallState] = []
    defer { withExtendedLifetime(ended) { events.forEach(deliver) } }
    return try state.withLock { state throws(GRPCError) in
      switch state {
      case .closed(let error): throw error
      case .open(var link):
        defer {
          swap(&events, &link.session.events)
          swap(&ended, &link.session.endedStreams)
        }
        do throws(GRPCError) {
          let value = try body(&link)
          state = .open(link)
          return value
        } catch {
          state = .closed(error)
          link.session.failAllCalls(error)
          // This also wakes the thread that reads.
          shutdown(link.socket.number, Int32(SHUT_RDWR))
          throw error
        }
      }
    }
  }

  private func flush(_ link: inout Link) throws(GRPCError) {
    let session = link.session
    let sentBefore = session.sentMessageBytes
    // New frames stay in nghttp2 while the socket is full, where a cancelled call can still drop its own.
    let isBlocked = try link.wantsToWrite ? !link.channel.flush() : false
    if !isBlocked {
      let output = try link.channel.isEstablished ? session.output(upTo: Self.batchBytes) : []
      if !output.isEmpty { try link.channel.write(output) }
      link.wantsToWrite = try !link.channel.flush() || output.count >= Self.batchBytes
      if session.hasEnded { throw .connection("the connection has ended with GOAWAY") }
    }
    // A client's messages that wait for a window end at the deadlines of their calls. A server's have none.
    if !link.wantsToWrite, session.unsentReplies.isEmpty {
      link.writeDeadline = .never
    } else if link.writeDeadline == .never || session.sentMessageBytes != sentBefore {
      link.writeDeadline = Deadline(after: writeTimeout)
    }
    if link.writeDeadline.hasPassed || session.isFlooded { throw .connection("the other side does not read") }
  }

  private func deliver(_ event: SessionEvent) {
    switch event {
    case .request(let request): onRequest?(request, self)
    case .message(let bytes, let receive): receive(bytes)
    case .ended(let outcome, let result): outcome.update { $0 = result }
    }
  }
}
