import Primitives
import StorageAPI
import Testing

@testable import Backups
@testable import Kernel

@Suite struct BackupPaceTests {
  private let start = Timestamp(seconds: 1_800_000_000)

  /// The times of the snapshots of a day with a change in each second.
  private func day(bytes: Int, duration: TimeSpan, isUrgent: Bool = true, _ pace: inout BackupPace) -> [Timestamp] {
    var (now, taken) = (start, [Timestamp]())
    while let due = pace.due(Unsaved(oldest: now, urgent: isUrgent ? now : nil), BackupLimits(), now: now),
      due < start + .hours(24)
    {
      taken.append(due)
      pace.spend(SnapshotCost(work: duration, sentBytes: bytes), at: due, isUrgent: isUrgent, BackupLimits())
      now = due + duration
    }
    return taken
  }

  private func day(bytes: Int, duration: TimeSpan) -> [Timestamp] {
    var pace = BackupPace()
    return day(bytes: bytes, duration: duration, &pace)
  }

  @Test(arguments: [200_000, 5_000_000, 90_000_000]) func aStreamOfWritesUploadsAtMostAGigabyteADay(bytes: Int) {
    let total = day(bytes: bytes, duration: .milliseconds(10)).count * bytes
    #expect((800_000_000...1_000_000_000).contains(total))
  }

  @Test(arguments: [1, 10, 100] as [Int64]) func itTakesAboutFivePercentOfTheTime(seconds: Int64) {
    let spent = Int64(day(bytes: 1000, duration: .seconds(seconds)).count) * seconds
    #expect((4200...4420).contains(spent))
  }

  @Test func aSmallStoreSavesEachChangeWithinSeconds() {
    let taken = day(bytes: 40_000, duration: .milliseconds(200))
    #expect(zip(taken, taken.dropFirst()).allSatisfy { $1 - $0 == .seconds(5) })
  }

  @Test(arguments: [40_000_000, 300_000_000]) func loginsLeaveEnoughForANewSecretInALargeStore(bytes: Int) throws {
    var pace = BackupPace()
    let now = try #require(day(bytes: bytes, duration: .seconds(2), isUrgent: false, &pace).last) + .seconds(12)
    #expect(pace.due(Unsaved(oldest: now, urgent: now), BackupLimits(), now: now) == now + .seconds(1))
  }

  @Test func loginsWaitAlmostFiveMinutesAndNothingIsDueWithoutAChange() {
    #expect(BackupPace().due(Unsaved(oldest: start), BackupLimits(), now: start) == start + .seconds(290))
    #expect(BackupPace().due(Unsaved(), BackupLimits(), now: start) == nil)
  }

  @Test func aClockThatWasAheadDelaysNothing() {
    var pace = BackupPace()
    let wrong = start + .hours(1000)
    pace.spend(SnapshotCost(sentBytes: 1), at: wrong, isUrgent: true, BackupLimits())
    #expect(pace.due(Unsaved(oldest: start, urgent: start), BackupLimits(), now: start) == start)
  }

  @Test func theLimitThatDelaysASnapshotIsNamed() {
    for (cost, limit) in [
      (SnapshotCost(work: .minutes(1)), BackupPace.Limit.time), (.init(sentBytes: 1 << 28), .bytes),
    ] {
      var pace = BackupPace()
      pace.spend(cost, at: start, isUrgent: true, BackupLimits())
      #expect(pace.affordable(BackupLimits()).limit == limit && pace.affordable(BackupLimits()).time > start)
    }
  }

  @Test func commitsAreSortedByWhatTheyChange() {
    func urgency(_ keys: String...) -> ChangeUrgency { ChangeUrgency(keys.map { .delete(key: $0) }) }
    #expect(urgency("core/snapshots/status/nightly", "core/keyring-counts/1", "core/raft/time") == .bookkeeping)
    #expect(urgency("logical/pki/certs/1", "sys/lease/1") == .routine)
    #expect(urgency("logical/pki/certificates/1") == .routine && urgency("logical/db/creations/1") == .routine)
    #expect(urgency("logical/pki/certificates/1", "logical/pki/issuers/1") == .urgent)
    #expect(urgency("auth/approle/secret-ids/1", "identity/entity/1") == .routine)
    #expect(urgency("core/keyring-counts/1", "logical/kv/data/1") == .urgent)
    #expect(urgency("core/keyring") == .urgent && urgency("sys/policy/app") == .urgent)
  }

  @Test func changesStayUnsavedUntilTheirSnapshotIsStored() {
    struct Away: Error {}
    let time = Locked(start)
    let changes = UnsavedChanges(clock: WallClock { time.withLock { $0 } }) {}
    changes.follow("a")
    time.withLock { $0 = start + .seconds(9) }
    #expect(throws: Away.self) { try changes.saving("a") { throw Away() } }
    #expect(changes.of("a") == Unsaved(oldest: start, urgent: start))
    changes.saving("a") { changes.note([.delete(key: "sys/token/1")]) }
    #expect(changes.of("a") == Unsaved(oldest: start + .seconds(9)))
    changes.hurry()
    #expect(changes.of("a")?.urgent == start + .seconds(9))
  }
}
