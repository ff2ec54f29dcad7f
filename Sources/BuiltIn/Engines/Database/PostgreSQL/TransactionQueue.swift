internal import PostgreSQL
internal import Primitives

/// Runs transactions concurrently, and exclusively if they conflict with others. PostgreSQL refuses concurrent
/// statements that change the same catalogue row, for example two grants on the same table. Transactions start in the
/// order of their arrival, so none starves.
final class TransactionQueue: Sendable {
  private struct State {
    var running = 0
    var isAlone = false
    /// The waiting transactions, first come, first served.
    var waiters: [(waiter: Waiter, alone: Bool)] = []

    func admits(alone: Bool) -> Bool { !isAlone && (!alone || running == 0) }

    mutating func enter(alone: Bool) {
      running += 1
      isAlone = alone
    }

    /// Starts the next transactions that may run now. The caller signals them.
    mutating func next() -> [Waiter] {
      var admitted: [Waiter] = []
      while let first = waiters.first, admits(alone: first.alone) {
        enter(alone: first.alone)
        admitted.append(waiters.removeFirst().waiter)
      }
      return admitted
    }
  }

  private static let longestWait = TimeSpan.seconds(30)
  private let state = Locked(State())

  /// The number of running and waiting transactions.
  var count: Int { state.withLock { $0.running + $0.waiters.count } }

  func run<R>(alone: Bool, _ body: () throws(PostgreSQLError) -> R) throws(PostgreSQLError) -> R {
    try enter(alone: alone)
    defer {
      let admitted = state.withLock { state in
        state.running -= 1
        state.isAlone = false
        return state.next()
      }
      for waiter in admitted { waiter.signal() }
    }
    return try body()
  }

  private func enter(alone: Bool) throws(PostgreSQLError) {
    let waiter = state.withLock { state -> Waiter? in
      if state.waiters.isEmpty, state.admits(alone: alone) {
        state.enter(alone: alone)
        return nil
      }
      let waiter = Waiter()
      state.waiters.append((waiter, alone))
      return waiter
    }
    guard let waiter, !waiter.wait(atMost: Self.longestWait) else { return }
    // If the transaction is not in the queue any more, it was admitted just after the timeout. Otherwise its removal
    // may allow those behind it to start.
    let admitted = state.withLock { state -> [Waiter]? in
      guard let index = state.waiters.firstIndex(where: { $0.waiter === waiter }) else { return nil }
      state.waiters.remove(at: index)
      return state.next()
    }
    guard let admitted else { return }
    for waiter in admitted { waiter.signal() }
    throw PostgreSQLError(.timeout, "timed out waiting for other transactions that change the same objects")
  }
}
