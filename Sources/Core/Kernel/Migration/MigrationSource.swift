package import EngineAPI
package import Primitives
package import SecretMemory

/// Data of another server in the storage folder of this node. The node takes it over when it is unsealed for the first
/// time. The old data stays for the way back, until an operator ends that.
package protocol MigrationSource: Sendable {
  /// The name of the other server's program.
  var program: String { get }
  /// Where the old data is.
  var location: String { get }
  /// False after somebody has deleted the data.
  var exists: Bool { get }

  /// Why this node does not convert the data: another one does, and this node joins its cluster. Nil if this node
  /// converts it.
  var refusal: String? { get }
  /// The shares that unseal the other server. Empty if a seal unseals it.
  var shares: ShareConfiguration { get }

  /// Fills the storage of this node. An interrupted conversion leaves nothing that counts, and begins anew.
  /// - Parameter shares: as many as the other server needs.
  /// - Throws: `EngineError` with a text for operators, or an error after which a later attempt can succeed.
  func convert(with shares: [SecretBytes]) throws
  /// Lets a running conversion fail soon.
  func cancel()

  // MARK: After the conversion

  /// Identifies the state of the old data.
  var position: String { get }
  /// True if the old data has changes that data with this position lacks.
  func isNewer(than position: String) -> Bool
  /// True if the other server has run again since `markConverted`.
  var hasRunAgain: Bool { get }
  /// Called when this node has begun to use the converted data.
  func markConverted() throws
  func delete() throws
}

/// From which data this node or its cluster was converted. It is stored with the converted data, not encrypted, and
/// tells all nodes when they may delete the old data.
package struct MigrationRecord: Record, Equatable {
  package var position: String = ""
  package var time: Timestamp = Timestamp(seconds: 0)
  /// When an operator has ended the way back.
  package var finished: Timestamp?

  package init(position: String, time: Timestamp, finished: Timestamp? = nil) {
    self.position = position
    self.time = time
    self.finished = finished
  }

  package init() {}

  package static let schema: RecordSchema<MigrationRecord> = RecordSchema("the migration", times: .seconds) { record in
    record.state(\.position, "position").essential()
    record.state(\.time, "time").essential()
    record.state(\.finished, "finished")
  }
}
