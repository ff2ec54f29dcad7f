internal import Consensus
internal import Primitives
internal import StorageAPI

/// New contents for the whole store of a cluster. They can be larger than an entry of the log, so the leader first
/// stores them in parts beside the existing data. Then a small entry makes each node replace its data by the parts.
/// If the leader fails before that, the data is unchanged, and the next leader deletes the parts.
enum StagedContents {
  /// The keys of the cluster's own records, which are not part of snapshots.
  static let reserved = "raft/"
  static let folder = "raft/restore/"
  static let partBytes = 256 << 10

  static let clear = WriteBatch(writes: [.deletePrefix(folder)])
  /// Replaces the data. No other entry has this payload.
  private static let replacement = [WriteBatch.Write.put(key: folder, value: [])]
  private static let replacementPayload = BatchCodec.encode(replacement)

  /// - Parameter parts: the commits that stored them. If another leader has changed a part since, this is a conflict.
  static func replacement(by parts: [Part]) -> WriteBatch {
    WriteBatch(writes: replacement, preconditions: parts.map { .unchanged(key: $0.key, since: $0.index) })
  }

  typealias Part = (key: String, index: CommitIndex)

  static func isReplacement(_ entry: LogEntry) -> Bool {
    entry.kind == .batch && entry.payload.count == replacementPayload.count && entry.payload == replacementPayload
  }

  static func isPart(_ writes: [WriteBatch.Write]) -> Bool {
    guard writes.count == 1, case .put(let key, _) = writes[0] else { return false }
    return key.hasPrefix(folder)
  }

  /// Stores the contents. Each part becomes one log entry.
  static func store(
    _ contents: any StoreContents, commit: (WriteBatch) throws(StoreError) -> CommitIndex
  ) throws(StoreError) -> [Part] {
    var parts: [Part] = []
    var part: [WriteBatch.Write] = []
    var bytes = 0
    func finish() throws(StoreError) {
      let digits = String(parts.count + 1)
      let key = folder + String(repeating: "0", count: max(0, 8 - digits.utf8.count)) + digits
      let value = BatchCodec.encode(part)
      part = []
      bytes = 0
      parts.append((key, try commit(WriteBatch(writes: [.put(key: key, value: value)]))))
    }
    try contents.read { (key, value) throws(StoreError) in
      part.append(.put(key: String(decoding: key, as: UTF8.self), value: value))
      bytes += key.count + value.count
      if bytes >= partBytes { try finish() }
    }
    if !part.isEmpty { try finish() }
    return parts
  }

  /// Visits all keys of the state after the replacement, if `view` contains all earlier entries.
  static func read(
    in view: LayeredView, _ body: (_ key: [UInt8], _ value: [UInt8]) throws(StoreError) -> Void
  ) throws(StoreError) {
    let prefix = Array(folder.utf8)
    var keys = OrderedKeys(view, prefix: prefix)
    var next = try keys.first(from: prefix)
    while let key = next {
      guard let value = try view.value(key), let part = BatchCodec.decode(value.bytes) else {
        throw .damaged("a part of a restored snapshot is damaged. Empty the data folder and join the node again.")
      }
      for case .put(let key, let value) in part { try body(Array(key.utf8), value) }
      next = try keys.first(from: key + [0])
    }
    let record = Array(ClusterRecord.key.utf8)
    if let members = try view.value(record) { try body(record, members.bytes) }
  }
}
