internal import CommandFramework
internal import Primitives

/// Sorts lines of audit logs by their times, and keeps only the earliest ones. Lines of one time keep their order.
struct EarliestLines {
  private let limit: Int
  private let maxBytes: Int
  /// As text, which takes a fraction of the memory of a parsed entry.
  private var lines: [(time: Int64, place: Int, bytes: [UInt8])] = []
  private var added = 0
  private var bytes = 0

  init(limit: Int, maxBytes: Int = InputLimit.bytes) {
    self.limit = limit
    self.maxBytes = maxBytes
  }

  /// How many lines are in memory.
  var count: Int { lines.count }

  /// Whether the wanted lines exceed `maxBytes`.
  var isTooLarge: Bool { lines.count <= limit && bytes > maxBytes }

  mutating func add(_ line: ArraySlice<UInt8>, time: Timestamp?) {
    lines.append((time?.nanoseconds ?? .min, added, Array(line)))
    added += 1
    bytes += line.count
    if lines.count / 2 >= limit || bytes / 2 > maxBytes { trim() }
  }

  mutating func sorted() -> [[UInt8]] {
    trim()
    return lines.map(\.bytes)
  }

  private mutating func trim() {
    lines.sort { ($0.time, $0.place) < ($1.time, $1.place) }
    while lines.count > limit { bytes -= lines.removeLast().bytes.count }
  }
}
