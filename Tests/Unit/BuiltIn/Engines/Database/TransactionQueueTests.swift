import PostgreSQL
import Primitives
import Testing
import TimeFixture

@testable import DatabaseEngine

@Suite struct TransactionQueueTests {
  /// Checks that no other transaction runs during an exclusive one.
  @Test func exclusiveTransactionsRunAlone() throws {
    struct Inside {
      var concurrent = 0
      var alone = 0
      var maximum = 0
      var broken = false
    }
    let queue = TransactionQueue()
    let running = Locked(Inside())
    let threads = (0..<8).compactMap { number in
      BackgroundThread {
        for round in 0..<300 {
          let alone = (number + round) % 7 == 0
          try? queue.run(alone: alone) {
            running.withLock { running in
              if alone { running.alone += 1 } else { running.concurrent += 1 }
              running.maximum = max(running.maximum, running.concurrent)
              if running.alone > 1 || running.alone == 1 && running.concurrent > 0 { running.broken = true }
            }
            running.withLock { if alone { $0.alone -= 1 } else { $0.concurrent -= 1 } }
          }
        }
      }
    }
    #expect(threads.count == 8)
    for thread in threads { thread.join() }
    let result = running.withLock { $0 }
    #expect(!result.broken && result.alone == 0 && result.concurrent == 0)
  }

  /// Transactions start in the order of their arrival, exclusive or not.
  @Test func transactionsStartInOrder() throws {
    let queue = TransactionQueue()
    let ended = ConditionLocked<[Int]>([])
    let mayEnd = ConditionLocked(false)
    var threads: [BackgroundThread] = []
    for (number, alone) in [true, false, true, false, true].enumerated() {
      threads.append(
        try #require(
          BackgroundThread {
            try? queue.run(alone: alone) {
              if number == 0 { _ = mayEnd.wait { $0 ? true : nil } }
              ended.update { $0.append(number) }
            }
          }))
      // Wait until this thread is in the queue before starting the next one.
      let deadline = Deadline(after: .hangLimit)
      while queue.count <= number, !deadline.hasPassed {}
    }
    #expect(queue.count == 5)
    mayEnd.update { $0 = true }
    for thread in threads { thread.join() }
    #expect(ended.withLock { $0 } == [0, 1, 2, 3, 4])
    #expect(queue.count == 0)
  }

  @Test func aFailureReleasesTheQueue() throws {
    let queue = TransactionQueue()
    for alone in [true, false] {
      #expect(throws: PostgreSQLError.self) {
        try queue.run(alone: alone) { () throws(PostgreSQLError) in throw PostgreSQLError(.usage, "no") }
      }
    }
    var ran = false
    try queue.run(alone: true) { ran = true }
    #expect(ran)
  }

  @Test(arguments: [
    (PostgreSQLError(.server(sqlState: "40001"), "x"), true), (PostgreSQLError(.server(sqlState: "40P01"), "x"), true),
    (PostgreSQLError(.server(sqlState: "XX000"), "tuple concurrently updated"), true),
    (PostgreSQLError(.server(sqlState: "XX000"), "cache lookup failed"), false),
    (PostgreSQLError(.connection, "tuple concurrently updated"), false),
  ])
  func collisions(_ error: PostgreSQLError, _ collides: Bool) { #expect(error.isCollision == collides) }
}
