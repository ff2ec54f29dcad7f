/// A point in time in any year that RFC 3339 can express. Certificates need this type, because they can expire later
/// than a `Timestamp` can represent.
package struct DateTime: Sendable, Hashable, Comparable {
  /// The end of the year 9999, which means "never" in a certificate (RFC 5280, section 4.1.2.5).
  package static let last: DateTime = DateTime(seconds: 253_402_300_799)

  /// The whole seconds since the Unix epoch.
  package let seconds: Int64
  /// The fraction of the second, in nanoseconds.
  package let fraction: Int64

  package init(seconds: Int64) {
    self.seconds = seconds
    fraction = 0
  }

  package init(_ time: Timestamp) {
    let isLast = time.nanoseconds == .max
    seconds = isLast ? Self.last.seconds : time.seconds
    fraction = isLast ? 0 : time.nanoseconds &- time.seconds &* 1_000_000_000
  }

  package static func < (a: DateTime, b: DateTime) -> Bool { (a.seconds, a.fraction) < (b.seconds, b.fraction) }

  package var timestamp: Timestamp { Timestamp(seconds: seconds) + TimeSpan(nanoseconds: fraction) }

  package var rfc3339: String {
    // The calendar repeats every 400 years, so format an equivalent date near 1970 and then correct the year.
    let period: Int64 = 146_097 * 86_400
    let periods = CalendarDate.floorDivide(seconds + period / 2, period)
    let near = Timestamp(seconds: seconds - periods * period) + TimeSpan(nanoseconds: fraction)
    let year = String(near.date.year + periods * 400)
    return String(repeating: "0", count: max(0, 4 - year.utf8.count)) + year + String(near.rfc3339.dropFirst(4))
  }

  /// Parses an RFC 3339 time with any fraction of a second and any UTC offset. Returns nil for other text.
  package init?(rfc3339 text: String) {
    let bytes = Array(text.utf8)
    var at = 0
    func number(_ digits: Int) -> Int64? {
      guard at + digits <= bytes.count else { return nil }
      var value: Int64 = 0
      for _ in 0..<digits {
        guard case UInt8(ascii: "0")...UInt8(ascii: "9") = bytes[at] else { return nil }
        value = value * 10 + Int64(bytes[at] - UInt8(ascii: "0"))
        at += 1
      }
      return value
    }
    func skip(_ characters: String) -> UInt8? {
      guard at < bytes.count, characters.utf8.contains(bytes[at]) else { return nil }
      at += 1
      return bytes[at - 1]
    }
    guard let year = number(4), skip("-") != nil, let month = number(2), skip("-") != nil, let day = number(2),
      skip("Tt ") != nil, let hour = number(2), skip(":") != nil, let minute = number(2), skip(":") != nil,
      let second = number(2), (1...12).contains(month), (1...31).contains(day), hour < 24, minute < 60, second < 60
    else { return nil }
    var fraction: Int64 = 0
    if skip(".") != nil {
      var scale: Int64 = 100_000_000
      var digits = 0
      while at < bytes.count, case UInt8(ascii: "0")...UInt8(ascii: "9") = bytes[at] {
        fraction += Int64(bytes[at] - UInt8(ascii: "0")) * scale
        scale /= 10
        digits += 1
        at += 1
      }
      if digits == 0 { return nil }
    }
    var offset: Int64 = 0
    if skip("Zz") == nil {
      guard let sign = skip("+-"), let h = number(2), skip(":") != nil, let m = number(2), h < 24, m < 60 else {
        return nil
      }
      offset = (h * 3600 + m * 60) * (sign == UInt8(ascii: "-") ? -1 : 1)
    }
    guard at == bytes.count else { return nil }
    let date = CalendarDate(year: year, month: month, day: day)
    guard CalendarDate(daysSinceEpoch: date.daysSinceEpoch) == date else { return nil }
    seconds = date.daysSinceEpoch * 86_400 + hour * 3600 + minute * 60 + second - offset
    self.fraction = fraction
  }
}
