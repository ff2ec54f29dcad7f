internal import Primitives

/// Which texts need quotes, because a reader of YAML 1.1 or 1.2 would take them for another type.
///
/// Only the form counts. Readers differ in the numbers that they can hold.
enum ScalarForm {
  /// - Parameter likeGo: leaves out what no reader takes for another value, but PyYAML fails on: `=`, `<<` and a date
  ///   such as 2024-13-01. Templates render the same bytes as Vault Agent then.
  static func needsQuotes(_ text: String, likeGo: Bool = false) -> Bool {
    guard case .text = PlainScalar(text) else { return true }
    if text == "=" || text == "<<" { return !likeGo }
    guard let first = text.utf8.first, "+-.0123456789".utf8.contains(first) else { return false }
    return isNumber(text) || isTimestamp(text) && (!likeGo || hasMonthAndDay(text))
  }

  private static func hasMonthAndDay(_ timestamp: String) -> Bool {
    let numbers = timestamp.split { !$0.isNumber }.compactMap { Int($0) }
    return numbers.count >= 3 && (1...12).contains(numbers[1]) && (1...31).contains(numbers[2])
  }

  private static func isNumber(_ text: String) -> Bool {
    var rest = Cursor(bytes: text.utf8.filter { $0 != UInt8(ascii: "_") }[...])
    _ = rest.take("+-")
    for (letters, digits) in [("xX", "0123456789abcdefABCDEF"), ("oO", "01234567"), ("bB", "01")] {
      var number = rest
      guard number.take("0"), number.take(letters) else { continue }
      return (number.skip(digits) > 0 || text.hasSuffix("_")) && number.isAtEnd
    }
    let whole = rest.skip()
    // Base 60: `1:30` is 90.
    while whole > 0, rest.take(":") {
      let isBelowSixty = rest.bytes.first.map("012345".utf8.contains) == true
      guard (1...(isBelowSixty ? 2 : 1)).contains(rest.skip()) else { return false }
    }
    let fraction = rest.take(".") ? rest.skip() : 0
    guard whole + fraction > 0 else { return false }
    if !text.utf8.contains(UInt8(ascii: ":")), rest.take("eE") {
      _ = rest.take("+-")
      guard rest.skip() > 0 else { return false }
    }
    return rest.isAtEnd
  }

  /// A date, which can have a time, a fraction and a zone.
  private static func isTimestamp(_ text: String) -> Bool {
    var rest = Cursor(bytes: Array(text.utf8)[...])
    guard rest.skip() == 4, rest.take("-"), rest.takePart(), rest.take("-"), rest.takePart() else { return false }
    if rest.isAtEnd { return true }
    guard rest.take("Tt") || rest.skip(" \t") > 0, rest.takePart(), rest.take(":"), rest.takePart(), rest.take(":"),
      rest.takePart()
    else { return false }
    _ = rest.skip("0123456789.,:+-Zz \t")
    return rest.isAtEnd
  }

  private struct Cursor {
    var bytes: ArraySlice<UInt8>

    var isAtEnd: Bool { bytes.isEmpty }

    /// Takes one of these characters.
    mutating func take(_ characters: String) -> Bool {
      guard let first = bytes.first, characters.utf8.contains(first) else { return false }
      bytes.removeFirst()
      return true
    }

    /// Takes as many of these characters as there are, and returns their number.
    mutating func skip(_ characters: String = "0123456789") -> Int {
      let count = bytes.prefix(while: characters.utf8.contains).count
      bytes.removeFirst(count)
      return count
    }

    /// Takes the one or two digits of a month, a day or a part of the time.
    mutating func takePart() -> Bool { (1...2).contains(skip()) }
  }
}
