import Primitives
import Testing

@testable import EngineAPI

struct ProbeScheduleTests {
  private let now = Timestamp(seconds: 1_800_000_000)
  private var schedule = ProbeSchedule()

  @discardableResult
  private mutating func probe(_ result: ProbeResult = .fails("down")) -> ProbeSchedule.Fault? {
    schedule.begin("db")
    let fault = schedule.fault(of: "db", after: result)
    schedule.finish("db", with: result, now: now)
    return fault
  }

  @Test mutating func aRealSuccessOutranksOnlyTheProbeThatBeganBeforeIt() {
    _ = schedule.resume(.confirmed, of: "db", now: now)
    schedule.begin("db")
    let hasEnded = schedule.noteSuccess("db", now: now)
    #expect(hasEnded)
    #expect(schedule.fault(of: "db", after: .fails("down")) == nil)
    schedule.finish("db", with: .fails("down"), now: now)
    let next = probe()
    #expect(next == .unconfirmed)
  }

  @Test mutating func aFailureOfAnEarlierLeaderNeedsNoNewRequest() {
    _ = schedule.resume(.confirmed, of: "db", now: now)
    let faults = [probe(), probe(.unknown), probe(.works), probe()]
    #expect(faults == [.confirmed, .confirmed, nil, .unconfirmed])
  }

  @Test mutating func aProbeThatClientsContradictIsRepeatedRarelyAndStaysAWarning() {
    for _ in 0..<10 {
      probe()
      _ = schedule.noteSuccess("db", now: now)
      #expect(!schedule.hasEnded(.unconfirmed, of: "db"))
    }
    #expect(schedule.next == now + .minutes(5))
  }

  /// Tries all histories of seven events.
  @Test mutating func aFailureNeedsAFailedRequestWithoutALaterSuccess() {
    for history in 0..<(1 << 14) {
      schedule = ProbeSchedule()
      var hasFailedRequest = false
      var isFailing = false
      for step in 0..<7 {
        let event = history >> (2 * step) & 3
        switch event {
        case 0: schedule.noteFailure("db", isUrgent: false, now: now)
        case 1: probe()
        case 2: _ = schedule.noteSuccess("db", now: now)
        default: probe(.works)
        }
        hasFailedRequest = event == 0 || event == 1 && hasFailedRequest
        isFailing = hasFailedRequest && (event == 1 || isFailing)
        if schedule.isFailing("db") != isFailing { Issue.record("history \(history), step \(step)") }
      }
    }
  }
}
