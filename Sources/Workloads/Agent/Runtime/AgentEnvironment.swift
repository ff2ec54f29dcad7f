package import Primitives
package import ServerLogging
package import ServerMetrics
internal import WorkloadAccess

/// The outside world, as the agent uses it. Tests replace it.
package struct AgentEnvironment: Sendable {
  package var server: ServerAccess
  /// Of the process. Templates and programs see them.
  package var variables: StringMap<String>
  package var log: LogSink
  package var random: RandomSource
  /// Never jumps, unlike the time of day.
  package var clock: WallClock
  /// The listeners serve them.
  package let metrics: MetricsRegistry = MetricsRegistry()
  /// The time of day, for certificates.
  var calendar: WallClock = .system
  var background: BackgroundWork = .threads
  /// Runs the command of a template, and returns whether it has succeeded.
  var runCommand: @Sendable (TemplateCommand) -> Bool = { $0.run() }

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
