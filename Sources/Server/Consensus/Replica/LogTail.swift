internal import Primitives

/// The newest entries of the log in memory: all that are not applied yet, and as many older ones as there is space for.
/// Followers usually need these.
struct LogTail {
  private var entries: [LogEntry] = []
  /// Removed entries stay in the array until it is worth moving the others.
  private var start = 0
  private var byteCount = 0
  /// The entry before the first one in memory.
  private var previous: LogPosition
  private let byteLimit: Int

  init(after position: LogPosition, _ entries: [LogEntry], byteLimit: Int) {
    previous = position
    self.entries = entries
    self.byteLimit = byteLimit
    byteCount = entries.reduce(0) { $0 + $1.payload.count }
  }

  var last: LogPosition { entries.count > start ? entries[entries.count - 1].position : previous }

  /// Nil if the entry is not in memory.
  func term(at index: UInt64) -> UInt64? {
    if index == previous.index { return previous.term }
    return self[index, count: 1]?.first?.term
  }

  /// Nil if some of the entries are not in memory.
  subscript(index: UInt64, count count: Int) -> ArraySlice<LogEntry>? {
    guard index > previous.index, count >= 0, index - previous.index - 1 <= UInt64(entries.count - start) else {
      return nil
    }
    let first = start + Int(index - previous.index) - 1
    return count <= entries.count - first ? entries[first..<(first + count)] : nil
  }

  /// Adds entries. They replace existing ones from the first one's index on.
  mutating func append(_ new: [LogEntry]) {
    guard let first = new.first, first.index > previous.index else { return }
    while let last = entries.last, entries.count > start, last.index >= first.index {
      byteCount -= last.payload.count
      entries.removeLast()
    }
    entries += new
    byteCount += new.reduce(0) { $0 + $1.payload.count }
  }

  /// Removes old entries if there are too many. Those after `applied` stay.
  mutating func trim(applied: UInt64) {
    while byteCount > byteLimit || entries.count - start > 100_000, start < entries.count,
      entries[start].index <= applied
    {
      previous = entries[start].position
      byteCount -= entries[start].payload.count
      entries[start].payload = []
      start += 1
    }
    if start > 1024, start > entries.count / 2 {
      entries.removeFirst(start)
      start = 0
    }
  }
}
