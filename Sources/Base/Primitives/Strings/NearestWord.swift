/// Finds the word that somebody probably meant to type.
package enum NearestWord {
  /// Nil if no candidate is close. A word that begins a candidate is close, too.
  package static func to(_ typed: String, among candidates: [String]) -> String? {
    let word = Array(typed.lowercased().utf8)
    guard (1...64).contains(word.count) else { return nil }
    let rated = candidates.sorted().map { (word: $0, distance: distance(word, Array($0.utf8))) }
    let close = rated.filter { $0.distance <= limit(word) || word.count > 2 && $0.word.utf8.starts(with: word) }
    return close.min { $0.distance < $1.distance }?.word
  }

  /// The name of a setting that this one is but for a typing error, letter case, or `-` for `_`.
  package static func misspelt(as typed: String, among names: [String]) -> String? {
    guard (1...64).contains(typed.utf8.count) else { return nil }
    func plain(_ name: String) -> [UInt8] { Array(name.lowercased().replacing("-", with: "_").utf8) }
    let word = plain(typed)
    let rated = names.sorted().filter { abs($0.utf8.count - word.count) <= limit(word) }
      .map { (name: $0, distance: distance(word, plain($0))) }
    return rated.filter { $0.distance <= limit(word) }.min { $0.distance < $1.distance }?.name
  }

  /// Two edits turn a short word into any other.
  private static func limit(_ word: [UInt8]) -> Int { word.count < 6 ? 1 : 2 }

  /// The number of bytes to insert, delete, replace or swap with a neighbour.
  private static func distance(_ a: [UInt8], _ b: [UInt8]) -> Int {
    var rows = [Array(0...b.count)]
    for i in a.indices {
      var row = [i + 1]
      for j in b.indices {
        var cost = min(rows[i][j + 1] + 1, row[j] + 1, rows[i][j] + (a[i] == b[j] ? 0 : 1))
        if i > 0, j > 0, a[i] == b[j - 1], a[i - 1] == b[j] { cost = min(cost, rows[i - 1][j - 1] + 1) }
        row.append(cost)
      }
      rows.append(row)
    }
    return rows[a.count][b.count]
  }
}
