import PostgreSQL
import Primitives
import Testing

@testable import DatabaseEngine

/// Each waiting caller gets its turn, even if no connection can be opened.
@Test func aFailedCallerAdmitsTheNextOne() throws {
  // No server listens on this port.
  let settings = try ConnectionSettings(text: "postgresql://a@127.0.0.1:1/a?sslmode=disable", access: .unrestricted)
  let pool = ConnectionPool(settings, PoolLimits(open: 2, idle: 2, lifetime: .zero))
  let refused = Locked(0)
  let threads = (0..<8).compactMap { _ in
    BackgroundThread {
      for _ in 0..<50 {
        do throws(PostgreSQLError) { try pool.withConnection(begin: { _ in }) { _ in } } catch {
          if error.kind == .connection { refused.withLock { $0 += 1 } }
        }
      }
    }
  }
  for thread in threads { thread.join() }
  #expect(threads.count == 8 && refused.withLock { $0 } == 400)
}

/// After a network failure, each idle connection would cost a timeout.
@Test func oneBrokenConnectionClosesTheOtherIdleOnes() throws {
  let opened = Locked<[FakeConnection]>([])
  let limits = PoolLimits(open: 3, idle: 3, lifetime: .zero)
  let pool = ConnectionPool(limits) { () throws(PostgreSQLError) -> FakeConnection in
    let connection = FakeConnection()
    opened.withLock { $0.append(connection) }
    return connection
  }
  func nested(_ depth: Int) throws(PostgreSQLError) {
    if depth == 0 { return }
    try pool.withConnection(begin: { _ in }) { (_) throws(PostgreSQLError) in try nested(depth - 1) }
  }
  try nested(3)
  for connection in opened.withLock({ $0 }) { connection.broken.withLock { $0 = true } }
  var attempts = 0
  try pool.withConnection(
    begin: { (connection) throws(PostgreSQLError) in
      attempts += 1
      if !connection.isUsable { throw FakeConnection.timeout("broken") }
    }, { _ in })
  #expect(attempts == 2 && opened.withLock { $0.count } == 4)
}

private final class FakeConnection: PooledConnection {
  let broken = Locked(false)

  var isUsable: Bool { !broken.withLock { $0 } }
  var isIdle: Bool { true }
  var isClosedByServer: Bool { false }

  static func timeout(_ message: String) -> PostgreSQLError { PostgreSQLError(.timeout, message) }

  static func refusesPassword(_ error: PostgreSQLError) -> Bool { false }
}
