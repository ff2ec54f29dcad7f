import FiberFixture
import Primitives
import StorageAPI
import Testing
import TimeFixture

@testable import RaftStore

private func batch(_ number: Int, bytes: Int = 8) -> WriteBatch {
  var batch = WriteBatch()
  batch.put("\(number)", [UInt8](repeating: 0, count: bytes))
  return batch
}

private func number(of batch: WriteBatch) -> Int {
  guard case .put(let key, _)? = batch.writes.first else { return -1 }
  return Int(key) ?? -1
}

/// Records the groups of a queue in order: the numbers of the batches, or an empty group for an exclusive call.
private final class Recorder: Sendable {
  private struct Pages {
    var groups: [[Int]] = []
    var busy = 0
    var maxBusy = 0
  }

  private let pages = Locked(Pages())

  var groups: [[Int]] { pages.withLock { $0.groups } }
  var maxBusy: Int { pages.withLock { $0.maxBusy } }

  func enter(_ group: [Int]) {
    pages.withLock {
      $0.groups.append(group)
      $0.busy += 1
      $0.maxBusy = max($0.maxBusy, $0.busy)
    }
  }

  func leave() { pages.withLock { $0.busy -= 1 } }
}

/// Returns the number of each batch as its outcome, after `mayEnd` has opened.
private func queue(_ recorder: Recorder, begun: Latch? = nil, mayEnd: Latch? = nil) -> CommitQueue {
  CommitQueue(
    process: { batches, _ in
      let numbers = batches.map(number)
      recorder.enter(numbers)
      defer { recorder.leave() }
      begun?.open()
      mayEnd?.wait()
      return numbers.map { .success(CommitIndex($0)) }
    }, finished: { _, _ in })
}

@Suite struct CommitQueueTests {
  /// Eight threads. Some commit several batches at once, and one makes exclusive calls.
  @Test func everyBatchGetsItsOwnOutcome() throws {
    let recorder = Recorder()
    let queue = queue(recorder)
    let wrong = Locked<[Int]>([])
    let threads = try (0..<8).map { thread in
      try #require(
        BackgroundThread {
          for round in 0..<500 {
            let base = (thread * 500 + round) * 3
            let own = (0...(round % 3)).map { base + $0 }
            let outcomes = queue.commit(own.map { batch($0) })
            for (number, outcome) in zip(own, outcomes) where (try? outcome.get()) != CommitIndex(number) {
              wrong.withLock { $0.append(number) }
            }
            if outcomes.count != own.count { wrong.withLock { $0.append(-1) } }
            if round % 100 == thread {
              let isAlone = queue.exclusively {
                recorder.enter([])
                defer { recorder.leave() }
                return recorder.maxBusy == 1
              }
              if isAlone != true { wrong.withLock { $0.append(-2) } }
            }
          }
        })
    }
    for thread in threads { thread.join() }
    #expect(wrong.withLock { $0 }.isEmpty)
    #expect(recorder.maxBusy == 1)
    let all = recorder.groups.flatMap { $0 }
    let expected = (0..<4000).flatMap { mutex in (0...(mutex % 500 % 3)).map { mutex * 3 + $0 } }
    #expect(all.sorted() == expected)
    // Batches of one call stay together.
    for group in recorder.groups {
      for (place, number) in group.enumerated() where number % 3 > 0 { #expect(group[place - 1] == number - 1) }
    }
  }

  /// Commits that arrive while a group is processed form the next group, up to its maximum size.
  @Test func waitingBatchesShareAGroup() throws {
    let recorder = Recorder()
    let (begun, mayEnd) = (Latch(), Latch())
    let queue = queue(recorder, begun: begun, mayEnd: mayEnd)
    let first = try #require(BackgroundThread { _ = queue.commit([batch(0)]) })
    begun.wait()
    let others = try (1...3).map { number in
      try #require(
        BackgroundThread {
          _ = queue.commit([batch(number, bytes: 3 << 20)])
        })
    }
    mayEnd.open()
    for thread in others + [first] { thread.join() }
    #expect(recorder.groups.first == [0])
    #expect(recorder.groups.allSatisfy { $0.count < 3 })
    #expect(recorder.groups.flatMap { $0 }.sorted() == [0, 1, 2, 3])
  }

  /// All commits of a carrier's current requests are in one group, although no other group is being processed.
  @Test func fibersOfOneCarrierShareAGroup() throws {
    let recorder = Recorder()
    let queue = queue(recorder)
    let carriers = try Carriers(1)
    let right = ConditionLocked(0)
    carriers.run {
      // These fibers start when this one has ended.
      for number in 1...8 {
        carriers.run {
          let isRight = queue.commit([batch(number)]) == [.success(CommitIndex(number))]
          right.update { $0 += isRight ? 1 : 0 }
        }
      }
    }
    #expect(right.wait(atMost: .hangLimit) { $0 == 8 ? true : nil } == true)
    #expect(recorder.groups == [Array(1...8)])
    carriers.stop()
  }

  /// In a cluster, a group waits for other nodes, while the next ones are already on their way.
  @Test func groupsCanCompleteLater() throws {
    let waiting = ConditionLocked<[(Int, CommitQueue.Completion)]>([])
    let queue = CommitQueue(
      process: { batches, complete in
        waiting.update { $0.append((number(of: batches[0]), complete)) }
        return nil
      }, finished: { _, _ in })
    let outcomes = Locked<[Int: [CommitQueue.Outcome]]>([:])
    var threads: [BackgroundThread] = []
    for number in 1...3 {
      threads.append(
        try #require(
          BackgroundThread {
            let outcome = queue.commit([batch(number)])
            outcomes.withLock { $0[number] = outcome }
          }))
      #expect(waiting.wait(atMost: .hangLimit) { $0.count == number ? true : nil } == true)
    }
    for (number, complete) in waiting.withLock({ $0 }).reversed() { complete([.success(CommitIndex(number))]) }
    for thread in threads { thread.join() }
    #expect(outcomes.withLock { $0 } == [1: [.success(1)], 2: [.success(2)], 3: [.success(3)]])
  }

  @Test func closedQueueRefusesCommits() {
    let recorder = Recorder()
    let queue = queue(recorder)
    queue.close()
    queue.close()
    #expect(queue.exclusively { true } == nil)
    #expect(queue.commit([batch(1), batch(2)]).allSatisfy { $0 == .failure(.unavailable("the store is closed")) })
    #expect(recorder.groups.isEmpty)
  }
}
