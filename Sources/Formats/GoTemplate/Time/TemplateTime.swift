package import Primitives

/// Go's `time.Time`: any year, with an offset from UTC.
package struct TemplateTime: Sendable, Equatable {
  /// Since 1970, UTC.
  package var seconds: Int64
  /// 0 to 999,999,999.
  package var fraction: Int64
  /// Seconds east of UTC.
  package var offset: Int64
  /// The abbreviation of the time zone; empty if only the offset is known.
  package var zone: String

  /// Calculations with larger times could overflow.
  private static let maxSeconds: Int64 = 1 << 60

  package init(seconds: Int64, fraction: Int64 = 0, offset: Int64 = 0, zone: String = "UTC") {
    self.seconds = min(max(seconds, -Self.maxSeconds), Self.maxSeconds)
    self.fraction = fraction
    self.offset = offset
    self.zone = zone
  }

  package init(_ time: Timestamp) {
    self.init(seconds: time.seconds, fraction: time.nanoseconds &- time.seconds &* 1_000_000_000)
  }

  /// Go's zero value, the first of January of the year 1.
  package static let zero = TemplateTime(seconds: -62_135_596_800)

  package var utc: TemplateTime { TemplateTime(seconds: seconds, fraction: fraction) }

  var date: CalendarDate { CalendarDate(daysSinceEpoch: floor(local, 86_400)) }
  var secondOfDay: Int64 { local - floor(local, 86_400) * 86_400 }
  private var local: Int64 { seconds.addingReportingOverflow(offset).partialValue }

  private func floor(_ a: Int64, _ b: Int64) -> Int64 { a >= 0 ? a / b : (a + 1) / b - 1 }

  /// Saturates if the result is out of range.
  package func adding(_ span: TimeSpan) -> TemplateTime {
    var time = self
    let sum = fraction + span.nanoseconds % 1_000_000_000
    time.fraction = sum < 0 ? sum + 1_000_000_000 : sum % 1_000_000_000
    time.seconds = seconds + span.nanoseconds / 1_000_000_000 + (sum < 0 ? -1 : sum / 1_000_000_000)
    return time
  }

  package func distance(from other: TemplateTime) -> TimeSpan {
    let (seconds, isTooFar) = self.seconds.subtractingReportingOverflow(other.seconds)
    let (whole, isTooLong) = seconds.multipliedReportingOverflow(by: 1_000_000_000)
    if isTooFar || isTooLong { return TimeSpan(nanoseconds: self.seconds < other.seconds ? .min : .max) }
    let (sum, overflow) = whole.addingReportingOverflow(fraction - other.fraction)
    return TimeSpan(nanoseconds: overflow ? (whole < 0 ? .min : .max) : sum)
  }
}

extension TemplateTime: TemplateObject {
  package var typeName: String { "time.Time" }

  package var text: ByteString? {
    ByteString(TimeLayout.format(self, "2006-01-02 15:04:05.999999999 -0700 MST"))
  }

  package func call(_ method: String, _ call: FunctionCall) throws(TemplateError) -> TemplateValue? {
    let other: TemplateTime? = call.object(0)
    switch method {
    case "Year": return .int(date.year)
    case "Month": return .object(NamedInteger(date.month, "time.Month", TimeLayout.months[Int((date.month + 11) % 12)]))
    case "Day": return .int(date.day)
    case "Hour": return .int(secondOfDay / 3600)
    case "Minute": return .int(secondOfDay / 60 % 60)
    case "Second": return .int(secondOfDay % 60)
    case "Nanosecond": return .int(fraction)
    case "Weekday":
      return .object(NamedInteger(date.weekday, "time.Weekday", TimeLayout.weekdays[Int(date.weekday % 7)]))
    case "YearDay": return .int(date.dayOfYear)
    case "Unix": return .int(seconds, .int64)
    case "UnixMilli": return .int(seconds &* 1000 &+ fraction / 1_000_000, .int64)
    case "UnixNano": return .int(seconds &* 1_000_000_000 &+ fraction, .int64)
    case "IsZero": return .bool(seconds == Self.zero.seconds && fraction == 0)
    case "UTC", "Local": return .object(utc)
    case "String": return text.map { .string($0) }
    case "Format": return .string(TimeLayout.format(self, call.text(0)))
    case "Sub": return other.map { .object(TemplateDuration(distance(from: $0))) }
    case "Before": return other.map { .bool(distance(from: $0) < .zero) }
    case "After": return other.map { .bool(distance(from: $0) > .zero) }
    case "Equal": return other.map { .bool(seconds == $0.seconds && fraction == $0.fraction) }
    case "Add":
      let span: TemplateDuration? = call.object(0)
      return .object(adding(span?.span ?? TimeSpan(nanoseconds: call.integer(0))))
    case "AddDate":
      let months = date.month - 1 &+ call.integer(1)
      guard
        call.integer(0).magnitude < 100_000, months.magnitude < 1_000_000, call.integer(2).magnitude < 100_000_000
      else { throw TemplateError("the date is out of range") }
      let year = date.year + call.integer(0) + floor(months, 12)
      let first = CalendarDate(year: year, month: months - floor(months, 12) * 12 + 1, day: 1)
      let days = first.daysSinceEpoch + date.day - 1 + call.integer(2)
      return .object(
        TemplateTime(seconds: days * 86_400 + secondOfDay - offset, fraction: fraction, offset: offset, zone: zone))
    default: return nil
    }
  }
}

/// Go's `time.Duration`.
package struct TemplateDuration: TemplateObject {
  package let span: TimeSpan

  package init(_ span: TimeSpan) { self.span = span }

  package var typeName: String { "time.Duration" }
  package var text: ByteString? { ByteString(span.goDescription) }
  package var underlying: TemplateValue? { .int(span.nanoseconds, .int64) }

  package func call(_ method: String, _ call: FunctionCall) throws(TemplateError) -> TemplateValue? {
    let nanoseconds = Double(span.nanoseconds)
    switch method {
    case "Hours": return .float(nanoseconds / 3_600_000_000_000)
    case "Minutes": return .float(nanoseconds / 60_000_000_000)
    case "Seconds": return .float(nanoseconds / 1_000_000_000)
    case "Milliseconds": return .int(span.nanoseconds / 1_000_000, .int64)
    case "String": return text.map { .string($0) }
    default: return nil
    }
  }
}

/// An integer that prints as a name, such as a month.
struct NamedInteger: TemplateObject {
  let value: Int64
  let typeName: String
  let name: String

  init(_ value: Int64, _ typeName: String, _ name: String) {
    self.value = value
    self.typeName = typeName
    self.name = name
  }

  var text: ByteString? { ByteString(name) }
  var underlying: TemplateValue? { .int(value) }

  func call(_ method: String, _ call: FunctionCall) throws(TemplateError) -> TemplateValue? {
    method == "String" ? .string(name) : nil
  }
}
