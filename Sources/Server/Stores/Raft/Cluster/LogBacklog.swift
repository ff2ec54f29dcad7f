internal import Consensus
internal import Primitives
internal import StorageAPI

/// What a node of a cluster still has to write. Entries that wait share one write. While there is no space for them,
/// the election record passes them: it needs no new space, and without it the node could not follow a new leader.
struct LogBacklog {
  var record: ElectionRecord?
  private var entries: [LogEntry] = []

  var isEmpty: Bool { record == nil && entries.isEmpty }

  /// The entries replace existing ones from the first one's index on.
  mutating func add(_ more: [LogEntry]) {
    guard let first = more.first else { return }
    while let last = entries.last, last.index >= first.index { entries.removeLast() }
    entries += more
  }

  /// - Returns: the last entry. Nil if none waits, or if the disk is full.
  mutating func writeEntries(to log: SegmentLog) throws(StoreError) -> LogPosition? {
    guard let last = entries.last, try Self.fits({ () throws(StoreError) in try log.append(entries) }) else {
      return nil
    }
    entries = []
    return last.position
  }

  /// - Returns: false if no record waits, or if the disk is full.
  mutating func writeRecord(to file: ElectionFile) throws(StoreError) -> Bool {
    guard let record, try Self.fits({ () throws(StoreError) in try file.save(record) }) else { return false }
    self.record = nil
    return true
  }

  private static func fits(_ write: () throws(StoreError) -> Void) throws(StoreError) -> Bool {
    do throws(StoreError) { try write() } catch {
      if error == .full { return false }
      throw error
    }
    return true
  }
}
