import Primitives
import Testing

@testable import HTTPServer

struct BodyIntakeTests {
  private final class Reservation: HTTPBodyReservation {
    let state = Locked<(isGranted: Bool?, isContended: Bool, calls: Int)>((nil, false, 0))
    var isGranted: Bool? { state.withLock { $0.isGranted } }
    var isContended: Bool { state.withLock { $0.isContended } }
    let larger = Locked<Reservation?>(nil)
    func outgrown(by received: Int) -> Reservation? { larger.withLock { $0 } }
  }

  private let reservation = Reservation()
  private var intake = BodyIntake()

  private mutating func step(_ kibibytes: Int, of length: Int? = 1 << 20, at second: UInt64) -> BodyIntake.Step {
    intake.step(received: kibibytes << 10, of: length, isDrained: true, now: second * 1_000_000_000) { [reservation] in
      reservation.state.withLock { $0.calls += 1 }
      return reservation
    }
  }

  @Test mutating func smallBodiesAndHeadsReserveNothing() {
    let steps = [step(31, of: nil, at: 0), step(60, of: BodyIntake.smallBytes, at: 0)]
    #expect(steps == [.read, .read] && reservation.state.withLock { $0.calls } == 0)
  }

  @Test mutating func waitingDoesNotCountAgainstTheClient() {
    let waiting = [step(40, at: 1), step(40, at: 2)]
    #expect(waiting == [.wait, .wait] && intake.timeout(5) == .max)
    reservation.state.withLock { $0.isGranted = true }
    let granted = step(40, at: 4)
    #expect(granted == .read && intake.timeout(5) == 3_000_000_005 && intake.timeout(.max) == .max)
    #expect(reservation.state.withLock { $0.calls } == 1)
  }

  @Test mutating func aBodyThatOutgrowsItsReservationWaitsAgain() {
    let larger = Reservation()
    let first = step(40, of: nil, at: 0)
    reservation.state.withLock { $0.isGranted = true }
    let admitted = step(40, of: nil, at: 1)
    reservation.larger.withLock { $0 = larger }
    let second = step(900, of: nil, at: 2)
    #expect([first, admitted, second] == [.wait, .read, .wait] && intake.timeout(5) == .max)
    larger.state.withLock { $0.isGranted = true }
    let granted = step(900, of: nil, at: 5)
    #expect(granted == .read && intake.timeout(5) == 4_000_000_005)
  }

  @Test mutating func aRefusalEndsTheRequest() {
    reservation.state.withLock { $0.isGranted = false }
    let refused = step(40, at: 0)
    #expect(refused == .refuse)
  }

  @Test mutating func aSlowSenderGivesWayOnlyIfOthersWait() {
    reservation.state.withLock { $0.isGranted = true }
    let alone = [step(40, at: 0), step(41, at: 1), step(42, at: 9)]
    reservation.state.withLock { $0.isContended = true }
    let contended = [step(300, at: 10), step(600, at: 12), step(601, at: 13), step(602, at: 14)]
    #expect(alone == [.read, .read, .read] && contended == [.read, .read, .read, .refuse])
  }
}
