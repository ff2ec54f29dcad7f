import JSONText
import Primitives
import Testing

@testable import Backups
@testable import Kernel

private let stored = Timestamp(seconds: 1_800_000_000)
private let year = TimeSpan.hours(365 * 24)
private let unset = Timestamp(seconds: 100) - stored

/// A node that starts with a stored time. Clocks are given as their differences to the true time.
private struct Machine {
  var rule: ClockRule
  var reading: ClockRule.Reading
  private var seconds: Int64 = 0

  init(_ clock: TimeSpan = .zero, peers: [TimeSpan]? = nil, record: TimeRecord = TimeRecord(time: stored)) throws {
    reading = ClockRule.Reading(system: stored + clock, uptime: .hours(5), peers: peers?.map { stored + $0 })
    rule = try #require(ClockRule(record, reading))
  }

  var trusted: Timestamp { rule.trusted(at: reading.uptime) }

  @discardableResult
  mutating func run(_ duration: Int64, _ clock: TimeSpan = .zero, peers: [TimeSpan]? = nil) -> ClockRule.Condition {
    for _ in 0..<duration {
      seconds += 1
      let now = stored + .seconds(seconds)
      reading = ClockRule.Reading(
        system: now + clock, uptime: .seconds(5 * 3600 + seconds), peers: peers?.map { now + $0 })
      rule.observe(reading)
    }
    return rule.condition
  }
}

struct ClockRuleTests {
  @Test func aStepOfLessThanADayIsTrustedAtOnce() throws {
    let machine = try Machine(.hours(23))
    #expect(
      machine.rule.condition == .correct && machine.trusted == stored + .hours(23) && machine.rule.margin == .zero)
  }

  @Test(arguments: [TimeSpan.zero, .minutes(-10)])
  func aSlowClockIsInDoubtAtOnceWhileTheOthersHaveJumped(clock: TimeSpan) throws {
    var machine = try Machine(clock, peers: [year, year])
    #expect(machine.rule.isUnverified)
    machine.run(1, .zero, peers: [.zero, .zero])
    #expect(!machine.rule.isUnverified)
  }

  @Test func aJumpIsTrustedAfterTenMinutes() throws {
    var machine = try Machine(year)
    machine.run(599, year)
    #expect(machine.rule.condition == .jumped && machine.trusted < stored + .minutes(10))
    let record = machine.rule.record(after: TimeRecord(time: stored), machine.reading)
    #expect(record == TimeRecord(time: machine.trusted, hasRunAhead: true))
    machine.run(1, year)
    #expect(machine.rule.condition == .correct && machine.trusted == machine.reading.system)
  }

  @Test func eachJumpWaitsForItself() throws {
    var machine = try Machine(year)
    let conditions = [machine.run(500, year), machine.run(1), machine.run(500, year), machine.run(500, .hours(48))]
    #expect(conditions == [.jumped, .correct, .jumped, .jumped])
  }

  @Test func aClockThatIsBehindCatchesUp() throws {
    var machine = try Machine(.minutes(-2))
    #expect(machine.rule.condition == .behind && machine.rule.margin == ClockRule.storingInterval)
    machine.run(100, .minutes(-2))
    #expect(machine.trusted == stored + .seconds(90))
    machine.run(900, .minutes(-2))
    #expect(machine.rule.condition == .correct && machine.rule.margin == .zero)
  }

  @Test func eachStartWithoutAClockAddsToTheMargin() throws {
    let first = try Machine(unset)
    let record = try #require(first.rule.record(after: TimeRecord(time: stored), first.reading))
    let second = try Machine(unset, record: record)
    #expect(record.time == stored && second.rule.margin == .minutes(6))
  }

  @Test func anIdleLeaderStoresTheTimeEveryThreeMinutes() throws {
    var (machine, record, writes) = (try Machine(), TimeRecord(time: stored), 0)
    for _ in 0..<3600 {
      machine.run(1)
      guard let next = machine.rule.record(after: record, machine.reading) else { continue }
      (record, writes) = (next, writes + 1)
    }
    #expect(writes == 20)
  }

  @Test func onlyAResetTakesTheTimeBack() throws {
    var machine = try Machine(record: TimeRecord(time: stored + year))
    machine.rule.adopt(TimeRecord(time: stored), at: machine.reading.uptime)
    let before = machine.run(1)
    machine.rule.adopt(TimeRecord(time: stored, resets: 1), at: machine.reading.uptime)
    machine.rule.adopt(TimeRecord(time: stored + year), at: machine.reading.uptime)
    let after = machine.run(1)
    #expect(before == .behind && after == .correct)
  }

  @Test(arguments: [TimeSpan.hours(12), year]) func oneClockDoesNotMoveTheTimeOfACluster(lead: TimeSpan) throws {
    var machine = try Machine(lead, peers: [])
    let conditions = [
      machine.run(700, lead, peers: []), machine.run(700, lead, peers: [.zero]),
      machine.run(700, lead, peers: [.zero, .zero]),
    ]
    #expect(conditions == [.unconfirmed, .disagrees, .disagrees] && machine.trusted == stored + .seconds(2100))
  }

  @Test func withoutAMajorityTheEarliestClockCounts() throws {
    let machine = try Machine(.hours(12), peers: [.zero, year])
    #expect(machine.trusted == stored)
  }

  @Test func clocksBeforeTheDataDoNotCount() throws {
    var right = try Machine(.hours(1), peers: [unset, unset])
    var wrong = try Machine(unset, peers: [unset, .hours(1)])
    right.run(5, .hours(1), peers: [unset, unset])
    wrong.run(5, unset, peers: [unset, .hours(1)])
    #expect(right.rule.condition == .correct && wrong.rule.condition == .behind && wrong.trusted == right.trusted)
  }

  @Test func clocksNeverMakeAllNodesDisagree() throws {
    let offsets = [unset, .zero, .minutes(5), .hours(12), year]
    for a in offsets {
      for b in offsets {
        for c in offsets where [a, b, c] != [unset, unset, unset] {
          let conditions = try [(a, [b, c]), (b, [a, c]), (c, [a, b])].map { own, peers -> ClockRule.Condition in
            var machine = try Machine(own, peers: peers)
            return machine.run(5, own, peers: peers)
          }
          #expect(conditions.contains { $0 == .correct || $0 == .jumped }, "\([a, b, c])")
        }
      }
    }
  }

  @Test func aSnapshotFromTheFutureIsDueAndGoesFirst() throws {
    var status = SnapshotScheduleStatus()
    status.lastAttempt = stored + year
    let schedule = try SnapshotSchedule(["interval": 3600, "retain": 2, "storage_type": "local"])
    #expect(status.next(schedule, now: stored) == nil)
    let names = [stored - .hours(1), stored, stored + year].map {
      SnapshotName(prefix: "a", time: $0, cluster: "0123abcd")
    }
    #expect(SnapshotRetention(names.map(\.text), newest: names[1], retain: 2) { _ in nil }.expired == [names[2].text])
  }
}
