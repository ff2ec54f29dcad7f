internal import Primitives

/// Wraps text into lines of similar length.
enum Paragraph {
  /// Breaks at spaces and minimises the sum of the squared gaps at the ends of lines. The last line can be short.
  static func lines(_ text: String, width: Int) -> [String] {
    let words = text.unicodeScalars.split(separator: " ").map(String.init)
    let lengths = words.map(\.unicodeScalars.count)
    /// For the text from each word on: the minimum cost, and the first word of the next line.
    var best = [(cost: Int, next: Int)](repeating: (0, words.count), count: words.count + 1)
    for start in words.indices.reversed() {
      var length = -1
      var cheapest = (cost: Int.max, next: words.count)
      for next in (start + 1)...words.count {
        length += lengths[next - 1] + 1
        // A word that is longer than a line gets its own line.
        if length > width && next > start + 1 { break }
        let gap = next == words.count ? 0 : max(0, width - length)
        let cost = gap * gap + best[next].cost
        if cost < cheapest.cost { cheapest = (cost, next) }
      }
      best[start] = cheapest
    }
    var lines: [String] = []
    var at = 0
    while at < words.count {
      lines.append(words[at..<best[at].next].joined(separator: " "))
      at = best[at].next
    }
    return lines
  }
}
