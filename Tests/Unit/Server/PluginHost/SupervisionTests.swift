import Primitives
import SampleFixture
import Testing

@testable import PluginHost

struct SupervisionTests {
  private static func at(_ seconds: Int64) -> Timestamp { Timestamp(seconds: 1000 + seconds) }
  private static let crash = PluginFailure("it ended with status 2")
  private static let idle = Supervision.Action.wait(.seconds(1))

  /// A plugin that has been running since second 0.
  private func running() -> Supervision {
    var machine = Supervision()
    machine.isWanted = true
    _ = machine.next(now: Self.at(0), isWithheld: false)
    machine.started(now: Self.at(0))
    return machine
  }

  @Test func nothingStartsUnasked() {
    var machine = Supervision()
    #expect(machine.next(now: Self.at(0), isWithheld: false) == Self.idle)
  }

  @Test func aServerThatWithholdsItsWorkStartsOnlyForACall() {
    var machine = Supervision()
    machine.isWanted = true
    #expect(machine.next(now: Self.at(0), isWithheld: true) == Self.idle)
    machine.waiting = 1
    #expect(machine.next(now: Self.at(0), isWithheld: true) == .start)
  }

  @Test func aServerThatWithholdsItsWorkStopsAnIdlePlugin() {
    var machine = running()
    machine.beginCall(now: Self.at(3))
    _ = machine.endCall(now: Self.at(4), hasResponse: true)
    #expect(machine.next(now: Self.at(13), isWithheld: true) == Self.idle)
    #expect(machine.next(now: Self.at(14), isWithheld: true) == .stop)
  }

  @Test func thePausesBetweenFailedStartsGrowToALimit() {
    var machine = Supervision()
    machine.isWanted = true
    var now = Self.at(0)
    var pauses: [TimeSpan] = []
    for _ in 0..<10 {
      #expect(machine.next(now: now, isWithheld: false) == .start)
      machine.failedToStart(Self.crash, now: now)
      #expect(machine.next(now: now, isWithheld: false) != .start)
      pauses.append(machine.notBefore - now)
      now = machine.notBefore
    }
    #expect(pauses == pauses.sorted())
    #expect(pauses.first == .milliseconds(100))
    #expect(pauses.last == .seconds(15))
  }

  @Test func aCrashIsReportedUntilTheNextProcessHasLasted() {
    var machine = running()
    machine.lost(Self.crash, now: Self.at(1))
    #expect(machine.next(now: Self.at(1), isWithheld: false) == .kill)
    machine.ended()
    #expect(machine.next(now: Self.at(2), isWithheld: false) == .start)
    machine.started(now: Self.at(2))
    _ = machine.next(now: Self.at(16), isWithheld: false)
    #expect(machine.failure == Self.crash)
    _ = machine.next(now: Self.at(17), isWithheld: false)
    #expect(machine.failure == nil)
  }

  @Test func livenessIsCheckedOnlyWhileACallWaits() {
    var machine = running()
    #expect(machine.next(now: Self.at(100), isWithheld: false) == Self.idle)
    machine.beginCall(now: Self.at(100))
    #expect(machine.next(now: Self.at(104), isWithheld: false) == Self.idle)
    #expect(machine.next(now: Self.at(105), isWithheld: false) == .checkLiveness)
  }

  @Test func aReloadWaitsForRunningCallsWithinALimit() {
    var machine = running()
    machine.beginCall(now: Self.at(1))
    machine.reload(waitingUntil: Self.at(91))
    #expect(!machine.takesCalls)
    machine.responded(now: Self.at(90))
    #expect(machine.next(now: Self.at(90), isWithheld: false) == Self.idle)
    #expect(machine.next(now: Self.at(91), isWithheld: false) == .stop)
    machine.ended()
    #expect(machine.next(now: Self.at(91), isWithheld: false) == .start)
  }

  @Test func replacedFilesCauseOneReloadInTenSeconds() {
    var machine = running()
    let claims = [1, 10, 11].map { machine.claimRefresh(now: Self.at($0)) }
    #expect(claims == [true, false, true])
  }

  /// That start may have read the catalog before it changed.
  @Test func aReloadDuringAStartCausesAnotherOne() {
    var machine = Supervision()
    machine.waiting = 1
    _ = machine.next(now: Self.at(0), isWithheld: false)
    machine.reload(waitingUntil: Self.at(90))
    machine.started(now: Self.at(1))
    #expect(machine.next(now: Self.at(1), isWithheld: false) == .stop)
  }

  @Test(arguments: sampled(UInt64(1)...200))
  func thereIsNeverASecondProcessAndNoneAfterTheEnd(seed: UInt64) {
    let random = RandomSource.seeded(seed)
    var machine = Supervision()
    var now = Self.at(0)
    var isAlive = false
    for step in 0..<200 {
      now = now + .milliseconds(Int64(random.below(4000)))
      switch random.below(8) {
      case 0: machine.isWanted = true
      case 1: machine.waiting = Int(random.below(2))
      case 2: machine.reload(waitingUntil: now + .seconds(90))
      case 3: machine.lost(Self.crash, now: now)
      default: break
      }
      machine.isClosed = step >= 190
      switch machine.next(now: now, isWithheld: random.below(3) == 0) {
      case .start:
        #expect(!isAlive)
        #expect(!machine.isClosed)
        isAlive = random.below(3) > 0
        if isAlive { machine.started(now: now) } else { machine.failedToStart(Self.crash, now: now) }
      case .stop, .kill:
        isAlive = false
        machine.ended()
      case .checkLiveness, .wait, .end: break
      }
      #expect(isAlive || !machine.takesCalls)
    }
    #expect(!isAlive)
    #expect(machine.next(now: now, isWithheld: false) == .end)
  }
}
