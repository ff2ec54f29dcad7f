internal import Primitives

/// Reads comma-separated values (RFC 4180). A value in double quotes can contain commas, line breaks and doubled
/// quotes.
enum CSVReader {
  struct Row: Equatable {
    /// Where the row begins, from 1.
    let line: Int
    var values: [String]
  }

  /// Spreadsheets use these, depending on their language.
  static let separators = Array(",;\t|".utf8)

  /// Skips rows without values.
  /// - Parameter limit: stops after so many rows.
  static func rows(_ text: String, separator: UInt8 = UInt8(ascii: ","), limit: Int = .max) throws(UnreadableImport)
    -> [Row]
  {
    let bytes = Array(text.utf8)
    var rows: [Row] = []
    var at = 0
    var line = 1
    while at < bytes.count, rows.count < limit {
      var row = Row(line: line, values: [])
      repeat {
        if !row.values.isEmpty { at += 1 }
        row.values.append(try value(bytes, separator, &at, &line))
      } while at < bytes.count && bytes[at] == separator
      // The value ended at a line break or at the end.
      if at < bytes.count && bytes[at] == carriageReturn { at += 1 }
      if at < bytes.count && bytes[at] == lineFeed { at += 1 }
      line += 1
      if row.values.contains(where: { !$0.trimmingWhitespace().isEmpty }) { rows.append(row) }
    }
    return rows
  }

  private static let quote = UInt8(ascii: "\"")
  private static let lineFeed = UInt8(ascii: "\n")
  private static let carriageReturn = UInt8(ascii: "\r")

  private static func value(_ bytes: [UInt8], _ separator: UInt8, _ at: inout Int, _ line: inout Int)
    throws(UnreadableImport) -> String
  {
    func isEnd(_ byte: UInt8) -> Bool { byte == separator || byte == lineFeed || byte == carriageReturn }
    guard at < bytes.count, bytes[at] == quote else {
      let end = bytes[at...].firstIndex(where: isEnd) ?? bytes.count
      defer { at = end }
      return String(decoding: bytes[at..<end], as: UTF8.self)
    }
    let first = line
    var value: [UInt8] = []
    at += 1
    while at < bytes.count {
      let byte = bytes[at]
      at += 1
      if byte == lineFeed { line += 1 }
      if byte != quote {
        value.append(byte)
      } else if at < bytes.count && bytes[at] == quote {
        value.append(quote)
        at += 1
      } else if at == bytes.count || isEnd(bytes[at]) {
        return String(decoding: value, as: UTF8.self)
      } else {
        throw UnreadableImport("line \(line): text after the closing quote")
      }
    }
    throw UnreadableImport("line \(first): the closing quote is missing")
  }
}
