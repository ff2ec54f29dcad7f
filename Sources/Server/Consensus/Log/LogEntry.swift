internal import Primitives

/// One entry of the replicated log.
package struct LogEntry: Sendable, Equatable {
  /// The content of an entry. The numbers are part of the file format.
  package enum Kind: UInt8, Sendable {
    case batch = 1
    /// No content. A new leader writes one to commit the entries before it.
    case barrier = 2
    /// The members of the cluster (`ClusterConfiguration`).
    case configuration = 3
  }

  package var index: UInt64
  package var term: UInt64
  package var kind: Kind
  package var payload: [UInt8]

  package var position: LogPosition { LogPosition(index: index, term: term) }

  package init(index: UInt64, term: UInt64, kind: Kind, payload: [UInt8]) {
    self.index = index
    self.term = term
    self.kind = kind
    self.payload = payload
  }
}

/// The last entry of a log or of a state.
package struct LogPosition: Sendable, Equatable {
  package var index: UInt64
  package var term: UInt64

  package static let start = LogPosition(index: 0, term: 0)

  package init(index: UInt64, term: UInt64) {
    self.index = index
    self.term = term
  }

  /// Compares the ends of two logs, as elections do.
  package func isOlder(than other: LogPosition) -> Bool { (term, index) < (other.term, other.index) }
}
