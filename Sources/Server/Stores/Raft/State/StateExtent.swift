internal import Consensus
internal import Primitives
internal import StorageAPI

/// Which entries of the log the state database contains.
struct StateExtent: Equatable, Sendable {
  /// The state has all changes up to this entry.
  private(set) var position: LogPosition
  /// After an interrupted step, it also has some of the changes up to this later entry. Only the log has the others.
  private(set) var partialIndex: CommitIndex?

  static let start: StateExtent = StateExtent(.start)

  init(_ position: LogPosition) { self.position = position }

  /// Notes that a part of the changes up to this entry is written.
  mutating func beginStep(to index: CommitIndex) {
    if index > partialIndex ?? position.index { partialIndex = index }
  }

  /// After a restart, it can take several shorter steps to complete an interrupted one.
  mutating func completeStep(at position: LogPosition) {
    self.position = position
    if let index = partialIndex, index <= position.index { partialIndex = nil }
  }
}
