import Primitives
import Testing

@testable import Agent

@Suite struct WaitingTests {
  /// A wait does not count the time for which the machine sleeps.
  @Test func theClockIsReadEachMinute() {
    let clock = WallClock { Timestamp(seconds: 100) }
    #expect(clock.timeout(until: Timestamp(seconds: 130)) == .seconds(30))
    #expect(clock.timeout(until: Timestamp(seconds: 7300)) == .seconds(60))
    #expect(clock.timeout(until: Timestamp(seconds: 10)) == .zero)
  }
}
