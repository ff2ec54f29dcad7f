import FiberFixture
import Glibc
import Primitives
import Testing
import TimeFixture

/// Waits on a plain thread until the number is reached.
private func reaches(_ number: ConditionLocked<Int>, _ target: Int) -> Bool {
  number.wait(atMost: .hangLimit) { $0 >= target ? true : nil } ?? false
}

/// Fibers that have started and wait for `mayEnd`.
private struct HeldJobs {
  let mayEnd = Latch()
  let begun = ConditionLocked(0)
  let done = ConditionLocked(0)

  init(_ count: Int, on carriers: Carriers) {
    for _ in 0..<count {
      carriers.run { [mayEnd, begun, done] in
        begun.update { $0 += 1 }
        mayEnd.wait()
        done.update { $0 += 1 }
      }
    }
  }
}

@Suite struct FiberTests {
  private struct Refused: Error, Equatable { let number: Int }

  /// A single thread would deadlock here.
  @Test func fibersOfOneCarrierWaitForEachOther() throws {
    let carriers = try Carriers(1)
    let (first, second) = (Latch(), Latch())
    let done = ConditionLocked(0)
    carriers.run {
      first.wait()
      second.open()
      done.update { $0 += 1 }
    }
    carriers.run {
      first.open()
      second.wait()
      done.update { $0 += 1 }
    }
    #expect(reaches(done, 2))
    carriers.stop()
  }

  @Test func latchWakesFibersAndThreads() throws {
    let carriers = try Carriers(2)
    for _ in 0..<50 {
      let latch = Latch()
      let (waiting, done) = (ConditionLocked(0), ConditionLocked(0))
      for _ in 0..<40 {
        carriers.run {
          waiting.update { $0 += 1 }
          latch.wait()
          done.update { $0 += 1 }
        }
      }
      let thread = try #require(
        BackgroundThread {
          latch.wait()
          done.update { $0 += 1 }
        })
      #expect(reaches(waiting, 40))
      #expect(done.withLock { $0 } == 0)
      latch.open()
      #expect(reaches(done, 41))
      thread.join()
    }
    carriers.stop()
  }

  /// Runs three fibers. Another fiber has started before them and calls `wait`.
  /// - Returns: the order in which the fibers finished. The one that called `wait` is 4.
  private func order(
    of others: @escaping @Sendable (Int) -> Void, besides wait: @escaping @Sendable () -> Void
  ) throws -> [Int] {
    let carriers = try Carriers(1)
    let order = Locked<[Int]>([])
    let done = ConditionLocked(0)
    let begin = Latch()
    carriers.run {
      // So that the other fibers are queued before this one yields.
      Blocking.run { begin.wait() }
      for number in 1...3 {
        carriers.run {
          others(number)
          order.withLock { $0.append(number) }
          done.update { $0 += 1 }
        }
      }
      wait()
      order.withLock { $0.append(4) }
      done.update { $0 += 1 }
    }
    begin.open()
    #expect(reaches(done, 4))
    carriers.stop()
    return order.withLock { $0 }
  }

  @Test func yieldLetsOthersRunFirst() throws {
    #expect(try order(of: { _ in }, besides: { Fiber.yield() }) == [1, 2, 3, 4])
  }

  /// A fiber that yields must not starve, even if new ones arrive all the time.
  @Test func yieldingFibersDoNotStarve() throws {
    let carriers = try Carriers(1)
    let ended = Locked(false)
    @Sendable func addJob() {
      carriers.run {
        if !ended.withLock({ $0 }) { addJob() }
        Fiber.yield()
      }
    }
    addJob()
    let turns = carriers.value {
      for _ in 0..<100 { Fiber.yield() }
      return 100
    }
    #expect(turns == 100)
    ended.withLock { $0 = true }
    carriers.stop()
  }

  /// Long computations run after new events and after fibers that have yielded.
  @Test func longComputationsRunLast() throws {
    let order = try order(
      of: { number in if number == 2 { Fiber.yield() } }, besides: { Fiber.yieldUntilIdle() })
    #expect(order == [1, 3, 2, 4])
  }

  /// Endless events do not starve long computations, and the other way round.
  @Test func longComputationsAndEventsAlternate() throws {
    let carriers = try Carriers(1)
    let ended = Locked(false)
    let events = Locked(0)
    @Sendable func addJob() {
      carriers.run {
        events.withLock { $0 += 1 }
        if !ended.withLock({ $0 }) { addJob() }
      }
    }
    addJob()
    let results = carriers.value {
      (0..<100).map { _ in
        Fiber.yieldUntilIdle()
        return events.withLock { $0 }
      }
    }
    let counts = try #require(results)
    for (before, after) in zip(counts, counts.dropFirst()) {
      #expect(after > before)
      #expect(after - before <= 64)
    }
    ended.withLock { $0 = true }
    carriers.stop()
  }

  @Test func carrierContinuesWhileAFiberBlocks() throws {
    let carriers = try Carriers(1)
    let (inside, end) = (Latch(), Latch())
    let blocked = ConditionLocked(0)
    carriers.run {
      let thread = pthread_self()
      let other = Blocking.run { () -> pthread_t in
        #expect(Fiber.current == nil)
        inside.open()
        end.wait()
        return pthread_self()
      }
      #expect(other != thread && pthread_self() == thread)
      blocked.update { $0 += 1 }
    }
    inside.wait()
    #expect(carriers.value { 7 } == 7)
    #expect(blocked.withLock { $0 } == 0)
    end.open()
    #expect(reaches(blocked, 1))
    carriers.stop()
  }

  @Test func errorsComeBackFromBlockingWork() throws {
    let carriers = try Carriers(1)
    let caught = carriers.value { () -> Refused? in
      do throws(Refused) {
        try Blocking.run { () throws(Refused) in throw Refused(number: 3) }
        return nil
      } catch { return error }
    }
    #expect(caught == Refused(number: 3))
    carriers.stop()
  }

  /// Another thread waits for the condition, so a fiber of the same carrier can make it true.
  @Test func fibersWaitForConditions() throws {
    let carriers = try Carriers(1)
    let condition = ConditionLocked(0)
    let done = ConditionLocked(0)
    carriers.run {
      if condition.wait(until: { $0 == 1 ? true : nil }) == true { done.update { $0 += 1 } }
    }
    carriers.run { condition.update { $0 = 1 } }
    #expect(reaches(done, 1))
    #expect(carriers.value { condition.wait(atMost: .milliseconds(1)) { $0 == 2 ? true : nil } == nil } == true)
    carriers.stop()
  }

  @Test func eventsBeyondTheLimitWait() throws {
    let carriers = try Carriers(1, limit: 2)
    let jobs = HeldJobs(5, on: carriers)
    #expect(reaches(jobs.begun, 2))
    #expect(carriers.fibers == 2)
    #expect(jobs.begun.withLock { $0 } == 2)
    jobs.mayEnd.open()
    #expect(reaches(jobs.done, 5))
    #expect(carriers.fibers == 2)
    carriers.stop()
  }

  /// Events without memory for a fiber wait until one is free. The carrier never runs them itself, because it could not
  /// wait there for its own fibers.
  @Test func eventsWithoutMemoryForAFiberWait() throws {
    let hasMemory = Locked(false)
    let carriers = try Carriers(1, hasMemory: { hasMemory.withLock { $0 } })
    let jobs = HeldJobs(3, on: carriers)
    #expect(reaches(jobs.begun, 1))
    #expect(carriers.fibers == 1)
    #expect(jobs.begun.withLock { $0 } == 1)
    hasMemory.withLock { $0 = true }
    #expect(reaches(jobs.begun, 3))
    hasMemory.withLock { $0 = false }
    jobs.mayEnd.open()
    #expect(reaches(jobs.done, 3))
    let more = HeldJobs(5, on: carriers)
    more.mayEnd.open()
    #expect(reaches(more.done, 5))
    carriers.stop()
  }

  /// If the system cannot start threads, a fiber that waits for a condition must not block the carrier's other fibers,
  /// which may make it true.
  @Test func fibersWaitForConditionsWithoutThreads() throws {
    let carriers = try Carriers(1, hasHelpers: false)
    let condition = ConditionLocked(0)
    let done = ConditionLocked(0)
    carriers.run {
      if condition.wait(until: { $0 == 1 ? true : nil }) == true { done.update { $0 += 1 } }
    }
    carriers.run { condition.update { $0 = 1 } }
    #expect(reaches(done, 1))
    #expect(carriers.value { condition.wait(atMost: .milliseconds(1)) { $0 == 2 ? true : nil } == nil } == true)
    #expect(carriers.value { Blocking.run { 7 } } == 7)
    // A call to another system could block forever, so it never runs on the carrier.
    #expect(carriers.value { Blocking.callOut { 7 } == nil } == true)
    carriers.stop()
  }

  /// Fibers that wait for other systems have their own limit.
  @Test func callsToOtherSystemsAreLimited() throws {
    let carriers = try Carriers(2, limit: 1, outbound: 3)
    let response = Latch()
    let (begun, done) = (ConditionLocked(0), ConditionLocked(0))
    for _ in 0..<3 {
      carriers.run {
        let number = Blocking.callOut {
          begun.update { $0 += 1 }
          response.wait()
          return 1
        }
        done.update { $0 += number ?? 0 }
      }
    }
    #expect(reaches(begun, 3))
    #expect(carriers.value { Blocking.callOut { 7 } == nil } == true)
    #expect(carriers.value { Blocking.run { 7 } } == 7)
    response.open()
    #expect(reaches(done, 3))
    #expect(carriers.value { Blocking.callOut { 7 } } == .some(.some(7)))
    carriers.stop()
  }

  @Test func shrinkEndsUnusedFibers() throws {
    let carriers = try Carriers(1)
    let jobs = HeldJobs(64, on: carriers)
    #expect(reaches(jobs.begun, 64))
    #expect(carriers.fibers == 64)
    jobs.mayEnd.open()
    #expect(reaches(jobs.done, 64))
    // The carrier may combine several calls, so the necessary number varies.
    for _ in 0..<10_000 where carriers.fibers > 8 {
      carriers.shrink()
      #expect(carriers.value { 1 } == 1)
    }
    #expect(carriers.fibers <= 8)
    carriers.stop()
  }

  /// Running fibers finish. Later events are ignored.
  @Test func stopWaitsForRunningFibers() throws {
    let carriers = try Carriers(2)
    let jobs = HeldJobs(10, on: carriers)
    #expect(reaches(jobs.begun, 10))
    let stopping = try #require(BackgroundThread { carriers.stop() })
    jobs.mayEnd.open()
    stopping.join()
    #expect(jobs.done.withLock { $0 } == 10)
  }

  /// All ways to wait, in different orders, on several carriers.
  @Test func manyFibersWaitInAllWays() throws {
    let carriers = try Carriers(3)
    let done = ConditionLocked(0)
    let sums = Locked(0)
    for number in 0..<3000 {
      carriers.run {
        var sum = 0
        for step in 0..<4 {
          switch (number &* 7 &+ step &* 3) % 6 {
          case 0: Fiber.yield()
          case 4: Fiber.yieldUntilIdle()
          case 1: sum += Blocking.run { 1 }
          case 2:
            let latch = Latch()
            carriers.run { latch.open() }
            latch.wait()
          case 3:
            let latch = Latch()
            latch.open()
            latch.wait()
          default: sum += 1
          }
        }
        let total = sum
        sums.withLock { $0 += total }
        done.update { $0 += 1 }
      }
    }
    #expect(reaches(done, 3000))
    let expected = (0..<3000).reduce(0) { sum, number in
      sum + (0..<4).count { [1, 5].contains((number &* 7 &+ $0 &* 3) % 6) }
    }
    #expect(sums.withLock { $0 } == expected)
    carriers.stop()
  }
}
