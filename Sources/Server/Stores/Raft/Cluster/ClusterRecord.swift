internal import Consensus
internal import Primitives
internal import StorageAPI

/// The members of the cluster, as part of the state. So they are in each snapshot, and survive when the log no longer
/// has the entry that made them. The value's index is the index of that entry.
enum ClusterRecord {
  static let key = "raft/configuration"

  /// The record in the state database.
  static func read(_ disk: any StateStorage) throws(StoreError) -> StoredValue? {
    guard let reading = try disk.beginReading() else { throw .unavailable("the state database is busy") }
    defer { reading.end() }
    return try reading.value(Array(key.utf8))
  }
}

extension LogEntry {
  /// What the entry changes in the state. Nil if nothing.
  func writes() throws(StoreError) -> [WriteBatch.Write]? {
    switch kind {
    case .barrier: return nil
    case .configuration: return [.put(key: ClusterRecord.key, value: payload)]
    case .batch:
      guard let writes = BatchCodec.decode(payload) else {
        throw .damaged("entry \(index) of the log has an unknown format. A newer version may have written it.")
      }
      return writes
    }
  }
}

extension SavedLog {
  /// Reads what a node of a cluster has on disk.
  /// - Parameter olderTerms: the maximum number of entries before the state's position whose terms are read. Followers
  ///   that lack more get a snapshot.
  init(
    _ log: SegmentLog, _ disk: any StateStorage, _ election: ElectionRecord, olderTerms: UInt64 = 100_000
  ) throws(StoreError) {
    let position = try disk.extent().position
    let record = try ClusterRecord.read(disk)
    self.init(election: election, snapshot: nil)
    guard let record else { return }
    guard let configuration = ClusterConfiguration(encoded: record.bytes) else {
      throw .damaged("the list of the cluster's members is damaged. Empty the data folder and join the node again.")
    }
    snapshot = SnapshotPoint(position: position, configuration: configuration, configurationIndex: record.index)
    let oldest = max(log.firstIndex ?? .max, position.index > olderTerms ? position.index - olderTerms : 1)
    var next = min(oldest, position.index + 1)
    while next <= log.last.index {
      let read = try log.read(from: next, atMost: 1024)
      guard read.first?.index == next, let last = read.last else {
        throw .damaged("entry \(next) is missing in the log. Empty the data folder and join the node again.")
      }
      terms += read.prefix { $0.index <= position.index }.map(\.term)
      entries += read.drop { $0.index <= position.index }
      next = last.index + 1
    }
  }
}
