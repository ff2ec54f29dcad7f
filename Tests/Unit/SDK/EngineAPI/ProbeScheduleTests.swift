import Primitives
import Testing

@testable import EngineAPI

struct ProbeScheduleTests {
  private let now = Timestamp(seconds: 1_800_000_000)

  @Test func aRealSuccessOutranksOnlyTheProbeThatBeganBeforeIt() {
    var schedule = ProbeSchedule()
    _ = schedule.resume(failing: "db", now: now)
    schedule.begin("db")
    let hasEnded = schedule.noteSuccess("db", now: now)
    schedule.finish("db", isFailing: true, now: now)
    #expect(hasEnded)
    #expect(!schedule.isFailing("db"))
    schedule.begin("db")
    schedule.finish("db", isFailing: true, now: now)
    #expect(schedule.isFailing("db"))
  }
}
