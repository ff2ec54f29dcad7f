internal import Primitives

extension TimeLayout {
  /// Why a text does not match a layout, in Go's words.
  package struct ParseError: Error {
    package let message: String
  }

  private struct Fields {
    var year: Int64 = 0
    var month: Int64 = 1
    var day: Int64 = 1
    var dayOfYear: Int64?
    var hour: Int64 = 0
    var minute: Int64 = 0
    var second: Int64 = 0
    var fraction: Int64 = 0
    var isAfternoon: Bool?
    var offset: Int64 = 0
    var zone = "UTC"
  }

  package static func parse(_ text: String, _ layout: String) throws(ParseError) -> TemplateTime {
    var value = Array(text.utf8)[...]
    var rest = Array(layout.utf8)[...]
    var fields = Fields()
    func failure(_ element: some Collection<UInt8>, _ message: String? = nil) -> ParseError {
      let start = "parsing time \(GoQuote.quote(text.utf8))"
      if let message { return ParseError(message: "\(start): \(message)") }
      return ParseError(
        message: "\(start) as \(GoQuote.quote(layout.utf8)): cannot parse \(GoQuote.quote(value)) as "
          + GoQuote.quote(element))
    }
    while let first = rest.first {
      guard let (length, element) = element(at: rest) else {
        guard value.first == first else { throw failure(rest.prefix(1)) }
        value = value.dropFirst()
        rest = rest.dropFirst()
        continue
      }
      guard read(element, from: &value, into: &fields) else { throw failure(rest.prefix(length)) }
      rest = rest.dropFirst(length)
      // Seconds can have a fraction that the layout does not mention.
      if element == .second || element == .paddedSecond, self.element(at: rest).map({ !$0.element.isFraction }) ?? true
      {
        readFraction(from: &value, into: &fields)
      }
    }
    if !value.isEmpty { throw failure([], "extra text: \(GoQuote.quote(value))") }
    guard let time = time(fields) else { throw failure([], "day out of range") }
    return time
  }

  private static func time(_ fields: Fields) -> TemplateTime? {
    var hour = fields.hour
    if let isAfternoon = fields.isAfternoon {
      if isAfternoon, hour < 12 { hour += 12 }
      if !isAfternoon, hour == 12 { hour = 0 }
    }
    var date = CalendarDate(year: fields.year, month: fields.month, day: fields.day)
    if let day = fields.dayOfYear {
      date = CalendarDate(
        daysSinceEpoch: CalendarDate(year: fields.year, month: 1, day: 1).daysSinceEpoch + day - 1)
    }
    let days = date.daysSinceEpoch
    guard CalendarDate(daysSinceEpoch: days) == date, hour < 24 else { return nil }
    let seconds = days * 86_400 + hour * 3600 + fields.minute * 60 + fields.second - fields.offset
    return TemplateTime(seconds: seconds, fraction: fields.fraction, offset: fields.offset, zone: fields.zone)
  }

  private static func read(_ element: Element, from value: inout ArraySlice<UInt8>, into fields: inout Fields) -> Bool {
    func set(_ field: WritableKeyPath<Fields, Int64>, _ digits: ClosedRange<Int>, _ valid: ClosedRange<Int64>) -> Bool {
      guard let number = number(from: &value, digits), valid.contains(number) else { return false }
      fields[keyPath: field] = number
      return true
    }
    switch element {
    case .month: return name(from: &value, months).map { fields.month = Int64($0) + 1 } != nil
    case .shortMonth:
      return name(from: &value, months.map { String($0.prefix(3)) }).map { fields.month = Int64($0) + 1 } != nil
    case .weekday: return name(from: &value, weekdays) != nil
    case .shortWeekday: return name(from: &value, weekdays.map { String($0.prefix(3)) }) != nil
    case .monthNumber: return set(\.month, 1...2, 1...12)
    case .paddedMonthNumber: return set(\.month, 2...2, 1...12)
    case .day, .paddedDay, .spacedDay:
      if element == .spacedDay, value.first == 32 { value = value.dropFirst() }
      return set(\.day, (element == .paddedDay ? 2 : 1)...2, 1...31)
    case .dayOfYear, .spacedDayOfYear:
      while element == .spacedDayOfYear, value.first == 32 { value = value.dropFirst() }
      guard let day = number(from: &value, 1...3), (1...366).contains(day) else { return false }
      fields.dayOfYear = day
      return true
    case .hour: return set(\.hour, 2...2, 0...23)
    case .halfHour: return set(\.hour, 1...2, 0...12)
    case .paddedHalfHour: return set(\.hour, 2...2, 0...12)
    case .minute: return set(\.minute, 1...2, 0...59)
    case .paddedMinute: return set(\.minute, 2...2, 0...59)
    case .second: return set(\.second, 1...2, 0...59)
    case .paddedSecond: return set(\.second, 2...2, 0...59)
    case .year: return set(\.year, 4...4, 0...9999)
    case .shortYear:
      guard set(\.year, 2...2, 0...99) else { return false }
      fields.year += fields.year >= 69 ? 1900 : 2000
      return true
    case .upperHalf, .lowerHalf:
      let names = element == .upperHalf ? ["AM", "PM"] : ["am", "pm"]
      guard let half = names.firstIndex(where: { value.starts(with: $0.utf8) }) else { return false }
      value = value.dropFirst(2)
      fields.isAfternoon = half == 1
      return true
    case .zoneName:
      let name = value.prefix { $0 >= 65 && $0 <= 90 }
      guard (3...5).contains(name.count) else { return false }
      value = value.dropFirst(name.count)
      fields.zone = String(decoding: name, as: UTF8.self)
      return true
    case .offset(let usesZ, let hasColons, let parts):
      if usesZ, value.first == UInt8(ascii: "Z") {
        value = value.dropFirst()
        return true
      }
      return readOffset(from: &value, into: &fields, hasColons, parts)
    case .fraction:
      readFraction(from: &value, into: &fields)
      return true
    }
  }

  private static func readOffset(
    from value: inout ArraySlice<UInt8>, into fields: inout Fields, _ hasColons: Bool, _ parts: Int
  ) -> Bool {
    guard let sign = value.popFirst(), sign == UInt8(ascii: "+") || sign == UInt8(ascii: "-") else { return false }
    var offset: Int64 = 0
    for part in 0..<parts {
      if part > 0, hasColons, value.popFirst() != UInt8(ascii: ":") { return false }
      guard let number = number(from: &value, 2...2) else { return false }
      offset += number * [3600, 60, 1][part]
    }
    fields.offset = sign == UInt8(ascii: "-") ? -offset : offset
    fields.zone = offset == 0 ? "UTC" : ""
    return true
  }

  private static func readFraction(from value: inout ArraySlice<UInt8>, into fields: inout Fields) {
    guard let separator = value.first, separator == UInt8(ascii: ".") || separator == UInt8(ascii: ",") else { return }
    let digits = value.dropFirst().prefix { $0.isASCIIDigit }
    if digits.isEmpty { return }
    value = value.dropFirst(1 + digits.count)
    fields.fraction = 0
    for place in 0..<9 {
      let index = digits.startIndex + place
      fields.fraction = fields.fraction * 10 + (index < digits.endIndex ? Int64(digits[index] - 48) : 0)
    }
  }

  private static func number(from value: inout ArraySlice<UInt8>, _ count: ClosedRange<Int>) -> Int64? {
    let digits = value.prefix(count.upperBound).prefix { $0.isASCIIDigit }
    guard digits.count >= count.lowerBound else { return nil }
    value = value.dropFirst(digits.count)
    return digits.reduce(0) { $0 * 10 + Int64($1 - 48) }
  }

  private static func name(from value: inout ArraySlice<UInt8>, _ names: [String]) -> Int? {
    let index = names.firstIndex { name in
      value.count >= name.utf8.count && zip(value, name.utf8).allSatisfy { ($0 | 0x20) == ($1 | 0x20) }
    }
    if let index { value = value.dropFirst(names[index].utf8.count) }
    return index
  }
}

extension TimeLayout.Element {
  fileprivate var isFraction: Bool { if case .fraction = self { true } else { false } }
}
