internal import Primitives
internal import StorageAPI

/// The writes of a log entry.
typealias EntryWrites = (index: CommitIndex, writes: [WriteBatch.Write])

/// Changes that are in the log, but not committed yet. Preconditions of later batches see them. Reads do not, because a
/// new leader can still remove them.
struct Proposals: Sendable {
  private struct Group {
    let changes: Changes
    var entries: ArraySlice<EntryWrites>
  }

  private var groups: [Group] = []

  /// The changes, newest first.
  var layers: [Changes] { groups.reversed().map(\.changes) }
  var isEmpty: Bool { groups.isEmpty }
  var firstIndex: CommitIndex? { groups.first?.entries.first?.index }

  /// Adds the entries of one group of commits.
  mutating func append(_ entries: [EntryWrites]) {
    guard !entries.isEmpty else { return }
    var changes = Changes()
    for entry in entries { changes.apply(entry.writes, index: entry.index) }
    groups.append(Group(changes: changes, entries: entries[...]))
  }

  /// Removes the entries up to `index`, which are committed now, and returns them.
  mutating func removeCommitted(upTo index: CommitIndex) -> [EntryWrites] {
    var committed: [EntryWrites] = []
    while let first = groups.first {
      let count = first.entries.prefix { $0.index <= index }.count
      committed += first.entries.prefix(count)
      groups[0].entries.removeFirst(count)
      // A group that is committed in part keeps all of its changes, which are the same as the committed ones.
      guard groups[0].entries.isEmpty else { break }
      groups.removeFirst()
    }
    return committed
  }

  mutating func removeAll() { groups = [] }
}
