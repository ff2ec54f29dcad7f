package import EngineAPI
internal import JSONText
internal import Primitives
internal import Schedules

extension RotationTiming: Record {
  /// Not set yet. No request can set this period.
  package init() { self = .period(.zero) }

  package static let schema: RecordSchema<RotationTiming> = RecordSchema("the times of rotations") { timing in
    timing.rule(reading: [periodField.description, scheduleField.description, windowField.description]) {
      $0 = try $0.changed(by: $1)
    }
    timing.show(periodField.name) { if case .period(let period) = $0 { period.shown } else { .none } }
    timing.show(scheduleField.name) { if case .schedule(let schedule, _) = $0 { schedule.text.shown } else { .none } }
    timing.show(windowField.name) { $0.window > .zero ? .some($0.window.shown) : .none }
    timing.state(\.self) { timing in
      switch timing {
      case .period(let period): ["period": .int(period.nanoseconds)]
      case .schedule(let schedule, let window):
        ["schedule": .string(schedule.text), "window": .int(window.nanoseconds)]
      }
    } decode: { object in
      func span(_ name: String) -> TimeSpan? { object[name]?.int64Value.map { TimeSpan(nanoseconds: $0) } }
      guard let text = object["schedule"]?.stringValue else { return span("period").map { .period($0) } }
      return try? .schedule(CronSchedule(text), window: span("window") ?? .zero)
    }
  }

  private static let periodField = Field.duration(
    "rotation_period", "The time between rotations, at least 5 seconds. Not together with rotation_schedule.")
  private static let scheduleField = Field.string(
    "rotation_schedule",
    """
    When to rotate the password: a cron expression with five fields, in UTC, or `@hourly`, `@daily`, `@weekly`, \
    `@monthly` or `@yearly`. Not together with rotation_period.
    """
  ).asFreeText
  private static let windowField = Field.duration(
    "rotation_window",
    """
    How long after a scheduled time the rotation may still start, at least an hour. A rotation that misses its \
    window waits for the next scheduled time. Without a window, it runs as soon as possible.
    """)
  private static let shortestPeriod = TimeSpan.seconds(5)
  private static let shortestWindow = TimeSpan.hours(1)

  private var window: TimeSpan { if case .schedule(_, let window) = self { window } else { .zero } }

  private func changed(by call: Call) throws -> RotationTiming {
    let period = try call[Self.periodField]
    let schedule = try call[Self.scheduleField].flatMap { $0.isEmpty ? nil : $0 }
    let window = try call[Self.windowField]
    if period != nil && schedule != nil {
      throw EngineError.invalid(
        "mutually exclusive fields rotation_period and rotation_schedule were both specified; only one of them can be "
          + "provided")
    }
    if let period {
      if period < Self.shortestPeriod {
        throw EngineError.invalid("rotation_period must be \(Self.shortestPeriod.seconds) seconds or more")
      }
      if window != nil { throw EngineError.invalid("rotation_window is invalid with use of rotation_period") }
      return .period(period)
    }
    if let window, window < Self.shortestWindow {
      throw EngineError.invalid("rotation_window must be \(Self.shortestWindow.seconds) seconds or more")
    }
    if let schedule {
      do throws(CronSchedule.ParseError) {
        return .schedule(try CronSchedule(schedule), window: window ?? self.window)
      } catch { throw EngineError.invalid("could not parse rotation_schedule: \(error.reason)") }
    }
    if self == RotationTiming() {
      throw EngineError.invalid(
        "one of rotation_schedule or rotation_period must be provided to create a static account")
    }
    guard let window else { return self }
    guard case .schedule(let schedule, _) = self else {
      throw EngineError.invalid("rotation_window is invalid with use of rotation_period")
    }
    return .schedule(schedule, window: window)
  }
}
