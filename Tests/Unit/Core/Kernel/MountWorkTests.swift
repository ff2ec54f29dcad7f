import EngineAPI
import Primitives
import Testing
import TimeFixture

@testable import Kernel

@Suite struct MountWorkTests {
  private let start = Timestamp(seconds: 1_800_000_000)

  private func made() -> MountWork {
    let start = start
    return MountWork(clock: WallClock { start }) { _, _ in }
  }

  @Test func mountsWorkAtTheirScheduledTimes() {
    let work = made()
    let calls = Locked<[String]>([])
    work.request("b", in: .root, at: start + .seconds(2))
    work.request("a", in: .root, at: start + .seconds(1))
    work.request("a", in: .root, at: start + .seconds(9))
    let body: MountWork.Body = { mount, _, now in
      calls.withLock { $0.append(mount) }
      return mount == "a" && now < Timestamp(seconds: 1_800_000_005) ? now + .seconds(10) : nil
    }
    #expect(work.perform(due: start, body) == start + .seconds(1))
    #expect(work.perform(due: start + .seconds(3), body) == start + .seconds(13))
    #expect(calls.withLock { $0 } == ["a", "b"])
    #expect(work.perform(due: start + .seconds(13), body) == nil)
    #expect(calls.withLock { $0 } == ["a", "b", "a"])
  }

  @Test func failedWorkIsRetried() {
    let work = made()
    work.request("a", in: .root, at: start)
    let next = work.perform(due: start) { _, _, _ in throw EngineError.invalid("no") }
    #expect(next == start + MountWork.pauseAfterFailure)
  }

  @Test func continuousWorkIsThrottled() {
    let work = made()
    work.request("a", in: .root, at: start)
    #expect(work.perform(due: start) { _, _, now in now } == start + MountWork.minimumPause)
  }

  @Test func cancelledWorkIsNotCalled() {
    let work = made()
    work.request("a", in: .root, at: start)
    work.cancel("a", in: .root)
    #expect(work.perform(due: start) { _, _, _ in Timestamp(seconds: 0) } == nil)
  }

  @Test func aRequestDuringTheWorkIsNotLost() {
    let work = made()
    work.request("a", in: .root, at: start)
    let calls = Locked(0)
    let next = work.perform(due: start) { mount, _, now in
      let count = calls.withLock { count in
        count += 1
        return count
      }
      if count == 1 { work.request(mount, in: .root, at: now) }
      return nil
    }
    #expect(next == nil)
    #expect(calls.withLock { $0 } == 2)
  }

  @Test func aSlowJobHoldsUpOnlyItsOwnNamespace() throws {
    let tenant = try #require(NamespaceID("tenant"))
    var schedule = MountSchedule()
    schedule.request("slow", in: tenant, at: start - .seconds(3))
    schedule.request("sibling", in: tenant, at: start - .seconds(2))
    schedule.request("other", in: .root, at: start - .seconds(1))
    let later = start + MountSchedule.slowWorkThreshold
    var steps = [schedule.next(start), schedule.next(start), schedule.next(later)]
    #expect(steps == [.work("slow", tenant), .sleep(until: later), .work("other", .root)])
    schedule.finished("other", in: .root, next: nil)
    steps = [schedule.next(later)]
    schedule.finished("slow", in: tenant, next: nil)
    steps.append(schedule.next(later))
    #expect(steps == [.sleep(until: nil), .work("sibling", tenant)])
  }

  @Test func threadWorksAndStops() {
    let work = MountWork(clock: .system) { _, _ in }
    let done = ConditionLocked(0)
    work.request("a", in: .root, at: WallClock.system.now())
    work.start { _, _, _ in
      done.update { $0 += 1 }
      return nil
    }
    #expect(done.wait(atMost: .hangLimit) { $0 == 1 ? true : nil } == true)
    work.request("b", in: .root, at: WallClock.system.now())
    #expect(done.wait(atMost: .hangLimit) { $0 == 2 ? true : nil } == true)
    work.stop()
    work.request("c", in: .root, at: WallClock.system.now())
    #expect(done.withLock { $0 } == 2)
  }
}
