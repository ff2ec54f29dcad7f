import Consensus
import Primitives
import StorageAPI
import Testing

@testable import RaftStore

/// Records what clients and nodes of a simulated cluster saw, and checks that it is linearizable. The commit index of
/// each write gives the order, so the check does not have to search for one.
struct History {
  private struct Write {
    let batch: WriteBatch
    let began: Int
    let ended: Int
    let index: CommitIndex
  }
  private struct Read {
    let key: String
    let value: StoredValue?
    /// The last entry that the node had applied.
    let index: CommitIndex
    let began: Int
    let ended: Int
  }

  private var clock = 0
  private var entries: [CommitIndex: LogEntry] = [:]
  private var writes: [Write] = []
  private var reads: [Read] = []
  private var refusedValues: [[UInt8]] = []
  private(set) var unknownOutcomes = 0
  private(set) var conflicts = 0
  private(set) var faults: [String] = []

  var acknowledged: Int { writes.count }
  var readCount: Int { reads.count }

  /// A moment in the order of all calls and responses.
  mutating func moment() -> Int {
    clock += 1
    return clock
  }

  mutating func note(_ fault: String) { if !faults.contains(fault) { faults.append(fault) } }

  /// All nodes must apply the same entries.
  mutating func applied(_ new: [LogEntry], by node: NodeID) {
    for entry in new {
      if let known = entries[entry.index], known != entry {
        faults.append("node \(node) applied another entry \(entry.index)")
      }
      entries[entry.index] = entry
    }
  }

  mutating func finished(_ batch: WriteBatch, began: Int, _ outcome: Result<CommitIndex, StoreError>) {
    switch outcome {
    case .success(let index): writes.append(Write(batch: batch, began: began, ended: moment(), index: index))
    case .failure(.outcomeUnknown): unknownOutcomes += 1
    case .failure(let error):
      if error == .conflict { conflicts += 1 }
      for case .put(_, let value) in batch.writes { refusedValues.append(value) }
    }
  }

  mutating func read(_ key: String, _ value: StoredValue?, at index: CommitIndex, began: Int) {
    reads.append(Read(key: key, value: value, index: index, began: began, ended: moment()))
  }

  mutating func check() {
    let last = entries.keys.max() ?? 0
    var states: [CommitIndex: Model] = [:]
    var model = Model()
    let acknowledged = Dictionary(grouping: writes, by: \.index)
    var written: Set<[UInt8]> = []
    for index in stride(from: CommitIndex(3), through: max(3, last), by: 1) {
      guard let entry = entries[index] else { continue }
      if entry.kind == .batch, let batch = BatchCodec.decode(entry.payload) {
        for case .put(_, let value) in batch { written.insert(value) }
        // Each batch of the workload has a unique value, so it can be found in the log.
        for write in acknowledged[index] ?? [] where !write.batch.isEmpty {
          if write.batch.writes != batch { faults.append("the acknowledged write \(index) is not in the log") }
          if !isMet(write.batch.preconditions, model) { faults.append("entry \(index) contradicts its precondition") }
        }
        model.index = index - 1
        _ = try? model.commit(WriteBatch(writes: batch))
      }
      model.index = index
      states[index] = model
    }
    for write in writes where write.index > last { faults.append("the acknowledged write \(write.index) is lost") }
    if refusedValues.contains(where: written.contains) { faults.append("a refused write took effect") }
    for read in reads where read.index > 2 {
      if states[read.index]?.values[Array(read.key.utf8)] != read.value {
        faults.append("a read at \(read.index) returned another value")
      }
    }
    checkOrder()
  }

  private func isMet(_ preconditions: [WriteBatch.Precondition], _ model: Model) -> Bool {
    var model = model
    return (try? model.commit(WriteBatch(preconditions: preconditions))) != nil
  }

  /// Whatever ended before another call began comes first.
  private mutating func checkOrder() {
    var events = writes.map { (moment: $0.ended, isEnd: true, index: $0.index, isWrite: true) }
    events += writes.map { (moment: $0.began, isEnd: false, index: $0.index, isWrite: true) }
    events += reads.map { (moment: $0.ended, isEnd: true, index: $0.index, isWrite: false) }
    events += reads.map { (moment: $0.began, isEnd: false, index: $0.index, isWrite: false) }
    events.sort { $0.moment < $1.moment }
    // The order of the beginnings: each must come after all that had ended.
    var newest: CommitIndex = 0
    for event in events {
      if event.isEnd {
        newest = max(newest, event.index)
      } else if event.index < newest {
        faults.append("a \(event.isWrite ? "write" : "read") at \(event.index) does not see \(newest)")
      }
    }
  }
}
