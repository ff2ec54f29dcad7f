internal import Glibc

/// A point in time: nanoseconds since the Unix epoch, UTC. Valid from 1677 to 2262.
package struct Timestamp: Sendable, Hashable, Comparable {
  package var nanoseconds: Int64

  package init(nanoseconds: Int64) { self.nanoseconds = nanoseconds }

  /// Saturates if the value is out of range.
  package init(seconds: Int64) {
    let (value, overflow) = seconds.multipliedReportingOverflow(by: 1_000_000_000)
    nanoseconds = overflow ? (seconds < 0 ? .min : .max) : value
  }

  /// Whole seconds since the epoch, rounded down.
  package var seconds: Int64 {
    nanoseconds >= 0 ? nanoseconds / 1_000_000_000 : -((-(nanoseconds + 1)) / 1_000_000_000) - 1
  }

  /// Whole milliseconds since the epoch, rounded down.
  package var milliseconds: Int64 { CalendarDate.floorDivide(nanoseconds, 1_000_000) }

  package static func < (a: Timestamp, b: Timestamp) -> Bool { a.nanoseconds < b.nanoseconds }

  /// Saturates instead of trapping.
  package static func + (a: Timestamp, b: TimeSpan) -> Timestamp {
    let (value, overflow) = a.nanoseconds.addingReportingOverflow(b.nanoseconds)
    return Timestamp(nanoseconds: overflow ? (b.nanoseconds < 0 ? .min : .max) : value)
  }

  package static func - (a: Timestamp, b: TimeSpan) -> Timestamp {
    let (value, overflow) = a.nanoseconds.subtractingReportingOverflow(b.nanoseconds)
    return Timestamp(nanoseconds: overflow ? (b.nanoseconds > 0 ? .min : .max) : value)
  }

  package static func - (a: Timestamp, b: Timestamp) -> TimeSpan {
    let (value, overflow) = a.nanoseconds.subtractingReportingOverflow(b.nanoseconds)
    return TimeSpan(nanoseconds: overflow ? (a < b ? .min : .max) : value)
  }

  /// Clocks are corrected by small steps all the time, and those of nodes differ a little.
  package static let tolerance: TimeSpan = .minutes(1)

  /// Whether this is so much later than `latest` that the clock was wrong when it was noted.
  package func isAhead(of latest: Timestamp) -> Bool { self > latest + Self.tolerance }

  /// RFC 3339 in UTC, with as many fractional digits as necessary: `2026-01-02T03:04:05.678Z`.
  package var rfc3339: String {
    var out = ByteBuffer(reserving: 32)
    append(to: &out)
    return out.withBytes { String(decoding: $0, as: UTF8.self) }
  }

  /// Appends the same text to a buffer.
  package func append(to out: inout ByteBuffer) {
    let seconds = self.seconds
    var fraction = nanoseconds &- seconds &* 1_000_000_000
    let date = self.date
    let time = secondOfDay
    Self.append(date.year, digits: 4, to: &out)
    out.append(UInt8(ascii: "-"))
    Self.append(date.month, digits: 2, to: &out)
    out.append(UInt8(ascii: "-"))
    Self.append(date.day, digits: 2, to: &out)
    out.append(UInt8(ascii: "T"))
    Self.append(time / 3600, digits: 2, to: &out)
    out.append(UInt8(ascii: ":"))
    Self.append(time / 60 % 60, digits: 2, to: &out)
    out.append(UInt8(ascii: ":"))
    Self.append(time % 60, digits: 2, to: &out)
    if fraction != 0 {
      var digits = 9
      while fraction % 10 == 0 {
        fraction /= 10
        digits -= 1
      }
      out.append(UInt8(ascii: "."))
      Self.append(fraction, digits: digits, to: &out)
    }
    out.append(UInt8(ascii: "Z"))
  }

  /// Saturates like `init(seconds:)`, so the order of times stays. A time that is shown again needs a `DateTime`.
  package init?(rfc3339 text: String) {
    guard let time = DateTime(rfc3339: text) else { return nil }
    self = time.timestamp
  }

  /// Appends the last digits of a non-negative number. Inlined, so that a constant number of digits needs no loop.
  @inline(__always)
  private static func append(_ value: Int64, digits: Int, to out: inout ByteBuffer) {
    out.append(upTo: digits) { space in
      var rest = UInt64(bitPattern: value)
      for at in stride(from: digits &- 1, through: 0, by: -1) {
        space[at] = UInt8(ascii: "0") &+ UInt8(truncatingIfNeeded: rest % 10)
        rest /= 10
      }
      return digits
    }
  }
}

/// A source of the current time. Tests pass one that they control.
package struct WallClock: Sendable {
  package let now: @Sendable () -> Timestamp

  package init(now: @escaping @Sendable () -> Timestamp) { self.now = now }

  /// The system clock.
  package static let system = WallClock {
    var t = timespec()
    clock_gettime(CLOCK_REALTIME, &t)
    return Timestamp(nanoseconds: Int64(t.tv_sec) * 1_000_000_000 + Int64(t.tv_nsec))
  }

  /// The monotonic clock, for measuring durations.
  package static func monotonicNanoseconds() -> UInt64 {
    var t = timespec()
    clock_gettime(CLOCK_MONOTONIC, &t)
    return UInt64(t.tv_sec) * 1_000_000_000 + UInt64(t.tv_nsec)
  }
}
