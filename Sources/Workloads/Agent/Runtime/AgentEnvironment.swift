internal import Glibc
package import Primitives
package import ServerLogging

/// The outside world, as the agent uses it. Tests replace it.
package struct AgentEnvironment: Sendable {
  package var server: ServerAccess
  /// Of the process. Templates and programs see them.
  package var variables: StringMap<String>
  package var log: LogSink
  package var random: RandomSource
  /// Never jumps, unlike the time of day.
  package var clock: WallClock

  package init(
    server: ServerAccess, variables: StringMap<String>, log: LogSink, random: RandomSource = .system,
    clock: WallClock = .steady
  ) {
    self.server = server
    self.variables = variables
    self.log = log
    self.random = random
    self.clock = clock
  }
}

extension WallClock {
  /// The time since the machine has started, with the time for which it slept: tokens and leases end meanwhile.
  package static let steady = WallClock {
    var time = timespec()
    clock_gettime(CLOCK_BOOTTIME, &time)
    return Timestamp(nanoseconds: Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec))
  }

  /// How long to wait for a time, but a minute at most: waits don't count the time for which the machine sleeps.
  func timeout(until time: Timestamp) -> TimeSpan { min(max(.zero, time - now()), .seconds(60)) }
}
