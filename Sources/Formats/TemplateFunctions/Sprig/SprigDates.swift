internal import GoTemplate
internal import Primitives

/// Dates are in UTC: Go falls back to it for time zones that the system does not know, and containers know none.
extension Sprig {
  static func defineDates(_ table: inout FunctionTable, _ clock: WallClock) {
    let now = { @Sendable in TemplateTime(clock.now()) }

    /// Times, or seconds since 1970. Anything else means now.
    @Sendable func time(_ value: TemplateValue) -> TemplateTime {
      switch value {
      case .object(let object): (object as? TemplateTime) ?? now()
      case .int(let seconds, _): TemplateTime(seconds: seconds)
      default: now()
      }
    }

    table.define("now") { call throws(TemplateError) in .object(now()) }
    table.define("date", [.string, .any]) { call throws(TemplateError) in
      .string(TimeLayout.format(time(call[1]).utc, call.text(0)))
    }
    for name in ["dateInZone", "date_in_zone"] {
      table.define(name, [.string, .any, .string]) { call throws(TemplateError) in
        .string(TimeLayout.format(time(call[1]).utc, call.text(0)))
      }
    }
    table.define("htmlDate", [.any]) { call throws(TemplateError) in
      .string(TimeLayout.format(time(call[0]).utc, "2006-01-02"))
    }
    table.define("htmlDateInZone", [.any, .string]) { call throws(TemplateError) in
      .string(TimeLayout.format(time(call[0]).utc, "2006-01-02"))
    }
    table.define("unixEpoch", [.object("time.Time")]) { call throws(TemplateError) in
      .string(String(time(call[0]).seconds))
    }
    table.define("ago", [.any]) { call throws(TemplateError) in
      let seconds = Double(now().distance(from: time(call[0])).nanoseconds) / 1_000_000_000
      return .string(TimeSpan.seconds(Int64(seconds.rounded(.toNearestOrAwayFromZero))).goDescription)
    }
    for (name, isStrict) in [
      ("dateModify", false), ("date_modify", false), ("mustDateModify", true), ("must_date_modify", true),
    ] {
      table.define(name, [.string, .object("time.Time")]) { call throws(TemplateError) in
        guard let span = TimeSpan(go: call.text(0)) else {
          if isStrict { throw TemplateError("time: invalid duration \(GoQuote.quote(call.string(0).bytes))") }
          return call[1]
        }
        return .object(time(call[1]).adding(span))
      }
    }
    defineParsing(&table)
    defineDurations(&table, now)
  }

  private static func defineParsing(_ table: inout FunctionTable) {
    for (name, isStrict) in [("toDate", false), ("mustToDate", true)] {
      table.define(name, [.string, .string]) { call throws(TemplateError) in
        do throws(TimeLayout.ParseError) {
          return .object(try TimeLayout.parse(call.text(1), call.text(0)))
        } catch {
          if isStrict { throw TemplateError("\(value: error.message)") }
          return .object(TemplateTime.zero)
        }
      }
    }
  }

  private static func defineDurations(
    _ table: inout FunctionTable, _ now: @escaping @Sendable () -> TemplateTime
  ) {
    // A number of seconds, as text or as int64. An int counts as 0.
    table.define("duration", [.any]) { call throws(TemplateError) in
      let seconds: Int64 =
        switch call[0] {
        case .string(let text): Int64(text.text) ?? 0
        case .int(let value, .int64): value
        default: 0
        }
      return .string(TimeSpan.seconds(seconds).goDescription)
    }
    table.define("durationRound", [.any]) { call throws(TemplateError) in
      let span: TimeSpan =
        switch call[0] {
        case .string(let text): TimeSpan(go: text.text) ?? .zero
        case .int(let value, .int64): TimeSpan(nanoseconds: value)
        case .object(let time as TemplateTime): now().distance(from: time)
        case .object(let duration as TemplateDuration): duration.span
        default: .zero
        }
      return .string(rounded(span))
    }
  }

  /// The largest unit that fits: `3mo`, `2h`.
  private static func rounded(_ span: TimeSpan) -> String {
    let seconds = span.nanoseconds.magnitude / 1_000_000_000
    let units: [(UInt64, String)] = [
      (31_536_000, "y"), (2_592_000, "mo"), (86_400, "d"), (3600, "h"), (60, "m"), (1, "s"),
    ]
    for (length, name) in units where seconds >= length {
      return (span.nanoseconds < 0 ? "-" : "") + "\(seconds / length)\(name)"
    }
    return "0s"
  }
}
