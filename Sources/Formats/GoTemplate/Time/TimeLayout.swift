package import Primitives

/// Go's layouts for times (pkg.go.dev/time#Layout). A layout shows the reference time `Mon Jan 2 15:04:05 MST 2006` in
/// the desired format.
package enum TimeLayout {
  /// What a part of a layout stands for.
  enum Element: Equatable {
    case month, shortMonth, monthNumber, paddedMonthNumber
    case weekday, shortWeekday
    case day, spacedDay, paddedDay, spacedDayOfYear, dayOfYear
    case hour, halfHour, paddedHalfHour, minute, paddedMinute, second, paddedSecond
    case year, shortYear
    case upperHalf, lowerHalf
    case zoneName
    /// `-07:00`; `Z07:00` writes `Z` for UTC.
    case offset(usesZ: Bool, hasColons: Bool, parts: Int)
    case fraction(digits: Int, trimsZeros: Bool, separator: UInt8)
  }

  static let months = [
    "January", "February", "March", "April", "May", "June", "July", "August", "September", "October", "November",
    "December",
  ]
  static let weekdays = ["Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday"]

  /// Longer parts precede their own beginnings.
  private static let elements: [(text: [UInt8], element: Element)] = texts.map { (Array($0.0.utf8), $0.1) }

  private static let texts: [(String, Element)] = [
    ("January", .month), ("Jan", .shortMonth), ("Monday", .weekday), ("Mon", .shortWeekday), ("MST", .zoneName),
    ("2006", .year), ("__2", .spacedDayOfYear), ("002", .dayOfYear), ("01", .paddedMonthNumber), ("02", .paddedDay),
    ("03", .paddedHalfHour), ("04", .paddedMinute), ("05", .paddedSecond), ("06", .shortYear), ("15", .hour),
    ("_2", .spacedDay), ("1", .monthNumber), ("2", .day), ("3", .halfHour), ("4", .minute), ("5", .second),
    ("PM", .upperHalf), ("pm", .lowerHalf),
    ("Z07:00:00", .offset(usesZ: true, hasColons: true, parts: 3)),
    ("Z070000", .offset(usesZ: true, hasColons: false, parts: 3)),
    ("Z07:00", .offset(usesZ: true, hasColons: true, parts: 2)),
    ("Z0700", .offset(usesZ: true, hasColons: false, parts: 2)),
    ("Z07", .offset(usesZ: true, hasColons: false, parts: 1)),
    ("-07:00:00", .offset(usesZ: false, hasColons: true, parts: 3)),
    ("-070000", .offset(usesZ: false, hasColons: false, parts: 3)),
    ("-07:00", .offset(usesZ: false, hasColons: true, parts: 2)),
    ("-0700", .offset(usesZ: false, hasColons: false, parts: 2)),
    ("-07", .offset(usesZ: false, hasColons: false, parts: 1)),
  ]

  /// The element that the layout begins with; nil if its first character is literal text.
  static func element(at layout: ArraySlice<UInt8>) -> (length: Int, element: Element)? {
    // In "_2006", the underscore is literal text. In "_2", it means padding with a space.
    if layout.starts(with: "_2006".utf8) { return nil }
    for (text, element) in elements where layout.starts(with: text) {
      // "Jan" and "Mon" are literal text if a lower-case letter follows.
      let next = layout.dropFirst(text.count).first
      if element == .shortMonth || element == .shortWeekday, let next, next >= 97, next <= 122 { continue }
      return (text.count, element)
    }
    return fraction(at: layout)
  }

  /// `.000` always has that many digits; `.999` omits trailing zeros.
  private static func fraction(at layout: ArraySlice<UInt8>) -> (Int, Element)? {
    guard let separator = layout.first, separator == UInt8(ascii: ".") || separator == UInt8(ascii: ","),
      let digit = layout.dropFirst().first, digit == UInt8(ascii: "0") || digit == UInt8(ascii: "9")
    else { return nil }
    let run = layout.dropFirst().prefix { $0 == digit }.count
    if let next = layout.dropFirst(1 + run).first, next >= 48, next <= 57 { return nil }
    return (1 + run, .fraction(digits: run, trimsZeros: digit == UInt8(ascii: "9"), separator: separator))
  }

  // MARK: Formatting

  package static func format(_ time: Timestamp, _ layout: String) -> String { format(TemplateTime(time), layout) }

  package static func format(_ time: TemplateTime, _ layout: String) -> String {
    var rest = Array(layout.utf8)[...]
    var out: [UInt8] = []
    let moment = Moment(time)
    while let first = rest.first {
      if let (length, element) = element(at: rest) {
        out += moment.text(element).utf8
        rest = rest.dropFirst(length)
      } else {
        out.append(first)
        rest = rest.dropFirst()
        // The year of "_2006" is not a padded day.
        if first == UInt8(ascii: "_"), rest.starts(with: "2006".utf8) {
          out += moment.text(.year).utf8
          rest = rest.dropFirst(4)
        }
      }
    }
    return String(decoding: out, as: UTF8.self)
  }
}

/// The parts of a time as text.
private struct Moment {
  private let time: TemplateTime
  private let date: CalendarDate
  private let hour: Int64
  private let minute: Int64
  private let second: Int64

  init(_ time: TemplateTime) {
    self.time = time
    date = time.date
    let secondOfDay = time.secondOfDay
    hour = secondOfDay / 3600
    minute = secondOfDay / 60 % 60
    second = secondOfDay % 60
  }

  func text(_ element: TimeLayout.Element) -> String {
    let half = hour % 12 == 0 ? 12 : hour % 12
    let month = TimeLayout.months[Int((date.month + 11) % 12)]
    let weekday = TimeLayout.weekdays[Int(date.weekday % 7)]
    switch element {
    case .month: return month
    case .shortMonth: return String(month.prefix(3))
    case .monthNumber: return String(date.month)
    case .paddedMonthNumber: return padded(date.month, 2)
    case .weekday: return weekday
    case .shortWeekday: return String(weekday.prefix(3))
    case .day: return String(date.day)
    case .spacedDay: return padded(date.day, 2, with: " ")
    case .paddedDay: return padded(date.day, 2)
    case .spacedDayOfYear: return padded(date.dayOfYear, 3, with: " ")
    case .dayOfYear: return padded(date.dayOfYear, 3)
    case .hour: return padded(hour, 2)
    case .halfHour: return String(half)
    case .paddedHalfHour: return padded(half, 2)
    case .minute: return String(minute)
    case .paddedMinute: return padded(minute, 2)
    case .second: return String(second)
    case .paddedSecond: return padded(second, 2)
    case .year: return padded(date.year, 4)
    case .shortYear: return padded(date.year % 100, 2)
    case .upperHalf: return hour < 12 ? "AM" : "PM"
    case .lowerHalf: return hour < 12 ? "am" : "pm"
    case .zoneName: return time.zone.isEmpty ? offset(hasColons: false, time.offset % 3600 == 0 ? 1 : 2) : time.zone
    case .offset(let usesZ, let hasColons, let parts):
      return usesZ && time.offset == 0 ? "Z" : offset(hasColons: hasColons, parts)
    case .fraction(let digits, let trimsZeros, let separator): return fraction(digits, trimsZeros, separator)
    }
  }

  private func offset(hasColons: Bool, _ parts: Int) -> String {
    let magnitude = abs(time.offset)
    let all = [magnitude / 3600, magnitude / 60 % 60, magnitude % 60].prefix(parts).map { padded($0, 2) }
    return (time.offset < 0 ? "-" : "+") + all.joined(separator: hasColons ? ":" : "")
  }

  private func fraction(_ digits: Int, _ trimsZeros: Bool, _ separator: UInt8) -> String {
    var text = Array(padded(time.fraction, 9).utf8.prefix(digits))
    while text.count < digits { text.append(UInt8(ascii: "0")) }
    if trimsZeros {
      while text.last == UInt8(ascii: "0") { text.removeLast() }
      if text.isEmpty { return "" }
    }
    return String(decoding: [separator] + text, as: UTF8.self)
  }

  private func padded(_ value: Int64, _ count: Int, with filling: String = "0") -> String {
    let text = String(value)
    return String(repeating: filling, count: max(0, count - text.utf8.count)) + text
  }
}
