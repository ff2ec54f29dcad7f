import Primitives
import Testing

@testable import LoginMFA

private let start = Timestamp(seconds: 1_700_000_000)
private let key = GuessKey(entityID: "e", methodID: "m")

/// Makes attempts with a clock that tests control.
private struct AttemptSimulator {
  var limit = GuessLimit()
  var now = start
  var allowed: Int64 = 5

  mutating func attempt(_ key: GuessKey = key) -> GuessLimit.Decision {
    limit.attempt(key, allowed: allowed, period: .seconds(30), now: now)
  }

  /// The number of allowed attempts.
  mutating func admitted(of tries: Int, _ key: GuessKey = key) -> Int {
    (0..<tries).reduce(0) { count, _ in attempt(key) == .admitted ? count + 1 : count }
  }
}

struct GuessLimitTests {
  @Test func tooManyAttemptsCauseAPause() {
    var simulator = AttemptSimulator()
    let admitted = simulator.admitted(of: 20)
    #expect(admitted == 5)
    let refused = simulator.attempt()
    #expect(refused == .refused(attempts: 6, wait: .seconds(30)))
    simulator.now = start + .seconds(29)
    let still = simulator.attempt()
    #expect(still == .refused(attempts: 6, wait: .seconds(1)))
    simulator.now = start + .seconds(30)
    let again = simulator.attempt()
    #expect(again == .admitted)
  }

  @Test func keysAreIndependent() {
    var simulator = AttemptSimulator()
    _ = simulator.admitted(of: 20)
    let entity = simulator.attempt(GuessKey(entityID: "f", methodID: "m"))
    let method = simulator.attempt(GuessKey(entityID: "e", methodID: "n"))
    #expect(entity == .admitted && method == .admitted)
  }

  @Test func aCorrectPasscodeResetsTheCount() {
    var simulator = AttemptSimulator()
    for _ in 0..<20 {
      let admitted = simulator.admitted(of: 4)
      #expect(admitted == 4)
      simulator.limit.succeeded(key)
    }
    #expect(simulator.limit.count == 0)
  }

  @Test func pausesGrowUpToAQuarterOfAnHour() {
    var simulator = AttemptSimulator()
    var pauses: [Int64] = []
    for _ in 0..<8 {
      _ = simulator.admitted(of: 6)
      guard case .refused(_, let wait) = simulator.attempt() else { continue }
      pauses.append(wait.seconds)
      simulator.now = simulator.now + wait
    }
    #expect(pauses == [30, 60, 120, 240, 480, 900, 900, 900])
  }

  @Test func longPeriodsDoNotExceedTheLongestPause() {
    var limit = GuessLimit()
    _ = limit.attempt(key, allowed: 1, period: .hours(24), now: start)
    let refused = limit.attempt(key, allowed: 1, period: .hours(24), now: start)
    #expect(refused == .refused(attempts: 2, wait: .minutes(15)))
  }

  /// With only the password, an attacker needs at least a year to guess a code of six digits, three of which are valid
  /// at a time, with a chance of one in two. Without growing pauses, days would be enough.
  @Test func aYearOfGuessingIsNotEnough() {
    var simulator = AttemptSimulator()
    var guesses = 0
    let end = start + .hours(24 * 30)
    while simulator.now < end {
      switch simulator.attempt() {
      case .admitted: guesses += 1
      case .refused(_, let wait): simulator.now = simulator.now + wait
      }
    }
    #expect(guesses * 12 * 3 < 1_000_000)
  }

  @Test func oldAttemptsAreForgotten() {
    var simulator = AttemptSimulator()
    for _ in 0..<3 {
      _ = simulator.admitted(of: 6)
      simulator.now = simulator.now + .minutes(15)
    }
    simulator.now = simulator.now + .hours(24)
    _ = simulator.admitted(of: 6)
    let refused = simulator.attempt()
    #expect(refused == .refused(attempts: 6, wait: .seconds(30)))
  }

  @Test func memoryIsBounded() {
    var simulator = AttemptSimulator()
    simulator.limit = GuessLimit(limit: 100)
    _ = simulator.admitted(of: 6)
    for number in 0..<1000 {
      simulator.now = simulator.now + .milliseconds(1)
      _ = simulator.attempt(GuessKey(entityID: "\(number)", methodID: "m"))
    }
    #expect(simulator.limit.count <= 100)
    // Keys in a pause are removed last.
    guard case .refused = simulator.attempt() else {
      Issue.record("a pause was forgotten")
      return
    }
  }
}
