internal import LoginBrakes
internal import Primitives

/// A pool of connections to one server, with a limit.
final class ConnectionPool<Connection: PooledConnection>: Sendable {
  typealias Failure = Connection.Failure

  private struct Idle {
    var connection: Connection
    var openedAt: UInt64
  }

  private struct State {
    var idle: [Idle] = []
    var open = 0
    /// The waiting callers, first come, first served. Empty while the limit is not reached.
    var waiters: [Waiter] = []
    var isClosed = false
  }

  private static var longestWait: TimeSpan { .seconds(30) }
  /// Further requests fail at once, because each waiting request occupies a thread.
  private static var maxWaiting: Int { 96 }

  private let limits: PoolLimits
  private let brake: LoginBrake?
  private let open: @Sendable () throws(Failure) -> Connection
  private let state = Locked(State())

  /// - Parameter open: connects to the server within a time limit of its own.
  init(_ limits: PoolLimits, brake: LoginBrake? = nil, open: @escaping @Sendable () throws(Failure) -> Connection) {
    self.limits = limits
    self.brake = brake
    self.open = open
  }

  /// Runs `body` with a connection. `begin` runs first and must have no effect by itself: if it fails because an idle
  /// connection is broken, it runs again on another connection.
  func withConnection<R>(
    begin: (Connection) throws(Failure) -> Void, _ body: (Connection) throws(Failure) -> R
  ) throws(Failure) -> R {
    try acquireSlot()
    var borrowed: Idle?
    defer { release(borrowed) }
    if let idle = takeIdle() {
      borrowed = idle
      do throws(Failure) { try begin(idle.connection) } catch {
        if idle.connection.isUsable { throw error }
        borrowed = nil
        // The others are probably broken too, and each could cost another timeout.
        closeIdle()
      }
    }
    if let borrowed { return try body(borrowed.connection) }
    // MongoDB's client logs in with its first command.
    func logIn() throws(Failure) -> Connection {
      let opened = Idle(connection: try open(), openedAt: WallClock.monotonicNanoseconds())
      try begin(opened.connection)
      borrowed = opened
      return opened.connection
    }
    guard let brake else { return try body(try logIn()) }
    return try body(try brake.observe(isRefusal: Connection.refusesPassword, logIn))
  }

  /// Waits until the pool allows another connection, and counts the caller's connection as open.
  private func acquireSlot() throws(Failure) {
    let waiter = try state.withLock { state throws(Failure) -> Waiter? in
      if state.open < limits.open {
        state.open += 1
        return nil
      }
      if state.waiters.count >= Self.maxWaiting {
        throw Connection.timeout("too many requests are waiting for a connection to the database")
      }
      let waiter = Waiter()
      state.waiters.append(waiter)
      return waiter
    }
    guard let waiter, !waiter.wait(atMost: Self.longestWait) else { return }
    // If the caller is not in the queue any more, it got a connection just after the timeout.
    let hasTimedOut = state.withLock { state in
      guard let index = state.waiters.firstIndex(where: { $0 === waiter }) else { return false }
      state.waiters.remove(at: index)
      return true
    }
    if hasTimedOut { throw Connection.timeout("timed out waiting for a free connection to the database") }
  }

  private func takeIdle() -> Idle? {
    while true {
      guard let idle = state.withLock({ $0.idle.popLast() }) else { return nil }
      if isWithinLifetime(idle), !idle.connection.isClosedByServer { return idle }
    }
  }

  private func isWithinLifetime(_ idle: Idle) -> Bool {
    limits.lifetime <= .zero
      || WallClock.monotonicNanoseconds() &- idle.openedAt < UInt64(max(0, limits.lifetime.nanoseconds))
  }

  private func release(_ borrowed: Idle?) {
    let next = state.withLock { state -> Waiter? in
      if let borrowed, !state.isClosed, borrowed.connection.isUsable, borrowed.connection.isIdle,
        isWithinLifetime(borrowed),
        state.idle.count < limits.idle
      {
        state.idle.append(borrowed)
      }
      if !state.waiters.isEmpty { return state.waiters.removeFirst() }
      state.open -= 1
      return nil
    }
    // The next caller takes over this caller's slot, so `open` does not change.
    next?.signal()
  }

  func close() {
    state.withLock { $0.isClosed = true }
    closeIdle()
  }

  func closeIdle() {
    let idle = state.withLock { state in
      defer { state.idle = [] }
      return state.idle
    }
    // Releasing the last reference sends a message to the server. This must not happen while the lock is held.
    _ = idle.count
  }
}
