internal import Primitives
internal import StorageAPI

/// Which batches of a group may be written. Preconditions are checked before the batches get into the log, so applying
/// an entry never fails.
struct GroupDecision {
  /// The writes of the accepted batches that change something. Each becomes one log entry.
  private(set) var writes: [[WriteBatch.Write]] = []
  /// For each batch, the number of entries up to and including its own, or why it was refused.
  private var results: [Result<Int, StoreError>] = []

  /// Checks the preconditions in order. Each batch sees the writes of those before it.
  /// - Parameters:
  ///   - last: the last entry of the log.
  ///   - view: all changes, including those that are not committed yet. Only called if there are preconditions.
  init(
    _ batches: [WriteBatch], after last: CommitIndex, view openView: () throws(StoreError) -> LayeredView
  ) throws(StoreError) {
    let lastChecked: Int = batches.lastIndex { !$0.preconditions.isEmpty } ?? -1
    var view = lastChecked >= 0 ? try openView() : nil
    defer { view?.state.end() }
    view?.layers.insert(Changes(), at: 0)
    writes.reserveCapacity(batches.count)
    results.reserveCapacity(batches.count)
    for (position, batch) in batches.enumerated() {
      if let view, try !Self.areMet(batch.preconditions, in: view) {
        results.append(.failure(.conflict))
        continue
      }
      if !batch.isEmpty {
        writes.append(batch.writes)
        if position < lastChecked { view?.layers[0].apply(batch.writes, index: last + CommitIndex(writes.count)) }
      }
      results.append(.success(writes.count))
    }
  }

  /// The outcomes, if the entries were written after the entry `last`.
  func outcomes(after last: CommitIndex) -> [CommitQueue.Outcome] {
    results.map { $0.map { last + CommitIndex($0) } }
  }

  /// The entries with their places in the log, if the first one comes after the entry `last`.
  func entries(after last: CommitIndex) -> [EntryWrites] {
    writes.enumerated().map { (index: last + CommitIndex($0.offset) + 1, writes: $0.element) }
  }

  private static func areMet(
    _ preconditions: [WriteBatch.Precondition], in view: LayeredView
  ) throws(StoreError) -> Bool {
    for precondition in preconditions {
      switch precondition {
      case .absent(let key): guard try view.value(Array(key.utf8)) == nil else { return false }
      case .unchanged(let key, let since):
        guard try view.value(Array(key.utf8))?.index == since else { return false }
      }
    }
    return true
  }
}
