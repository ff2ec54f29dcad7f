internal import Primitives

/// A position in the history of the stored data. See `DataHistory`.
package struct DataState: Sendable, Equatable, CustomStringConvertible {
  package let epoch: String
  /// Of the Raft log.
  package let index: UInt64

  package var description: String { "\(epoch):\(index)" }

  /// - Parameters:
  ///   - present: the state that the data has now. Nil if it has no epoch.
  ///   - end: the last index of an epoch that has ended. Nil for one that the data has never been in.
  func isIncluded(in present: DataState?, end: (String) throws -> UInt64?) rethrows -> Bool {
    try (epoch == present?.epoch ? present?.index : end(epoch)).map { index <= $0 } ?? false
  }
}

extension DataState {
  /// Ignores what stands before the epoch, such as the cluster's ID.
  init?(_ text: String) {
    let parts = text.split(separator: ":").suffix(2).map(String.init)
    guard parts.count == 2, parts[0].utf8.count == 16, Hex.decode(parts[0]) != nil, let index = UInt64(parts[1]) else {
      return nil
    }
    self.init(epoch: parts[0], index: index)
  }
}
