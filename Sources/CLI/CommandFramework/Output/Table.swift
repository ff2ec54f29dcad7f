internal import Primitives

/// Text in columns that are four spaces apart. Empty cells contain `n/a`, so scripts can count the columns.
package enum Table {
  /// With a line under the header.
  package static func text(header: [String], rows: [[String]]) -> String {
    aligned([header, header.map { String(repeating: "-", count: $0.count) }] + rows)
  }

  package static func keyValue(_ rows: [(String, String)]) -> String {
    text(header: ["Key", "Value"], rows: rows.map { [$0.0, $0.1] })
  }

  /// Without a header.
  package static func aligned(_ rows: [[String]]) -> String {
    var widths: [Int] = []
    let cells = rows.map { row in row.map { $0.isEmpty ? "n/a" : printable($0) } }
    for row in cells {
      for (i, cell) in row.enumerated() {
        if i == widths.count { widths.append(0) }
        widths[i] = max(widths[i], cell.unicodeScalars.count)
      }
    }
    return cells.map { row in
      var line = ""
      for (i, cell) in row.enumerated() {
        line += cell
        if i < row.count - 1 {
          line += String(repeating: " ", count: widths[i] - cell.unicodeScalars.count + 4)
        }
      }
      return line
    }.joined(separator: "\n")
  }

  /// Stored texts must not drive a terminal, or reorder what it shows. Lines and tabs stay, as in certificates and
  /// policies.
  package static func printable(_ text: String) -> String {
    guard text.containsByte(where: { $0 < 0x20 || $0 >= 0x7F }) else { return text }
    let scalars = Array(text.unicodeScalars)
    return zip(scalars, scalars.dropFirst() + [" "]).map { scalar, next in
      let isLayout = scalar == "\n" || scalar == "\t" || scalar == "\r" && next == "\n"
      guard scalar.isControl, !isLayout else { return String(scalar) }
      let low = UInt8(truncatingIfNeeded: scalar.value)
      return scalar.value > 0xFF
        ? "\\u" + Hex.encode([UInt8(clamping: scalar.value >> 8), low]) : "\\x" + Hex.encode([low])
    }.joined()
  }

  /// A title between equals signs, as wide as the text below it.
  package static func title(_ title: String, width: Int) -> String {
    var signs = width - title.count - 2
    if signs <= 0 { signs = 4 }
    let side = String(repeating: "=", count: (signs + 1) / 2)
    return "\(side) \(title) \(side)"
  }

  /// A title above a table with these keys.
  package static func title(_ title: String, over keys: [String]) -> String {
    // The longest key, the gap, and the word "Value".
    self.title(title, width: (keys.map(\.count).max() ?? 0) + 4 + 5)
  }
}
