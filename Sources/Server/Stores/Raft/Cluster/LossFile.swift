internal import Consensus
internal import Primitives

/// A file that exists while a node lacks entries that it has confirmed (`ReplicaAction.saveLoss`). It has the node's
/// id, the index and the term of the entry that the node needs (8 bytes each), and a CRC-32C of them.
struct LossFile: Sendable {
  let folder: String
  var files: any FileSystem = LocalFileSystem()

  private var path: String { folder + "/behind" }

  /// Nil if there is no valid file of this node. The leader tells it again what it lacks.
  func read(of node: NodeID) -> LogPosition? {
    guard let bytes = try? files.open(path, creating: false).read(at: 0, count: 64) else { return nil }
    let needed = bytes.withUnsafeBytes {
      LogPosition(index: $0.field(UInt64.self, at: 8) ?? 0, term: $0.field(UInt64.self, at: 16) ?? 0)
    }
    return bytes == Self.encode(needed, node) ? needed : nil
  }

  func write(_ needed: LogPosition?, of node: NodeID) throws(StorageFileError) {
    guard let needed else { return remove() }
    try files.replace(path, with: Self.encode(needed, node))
    try files.syncFolder(folder)
  }

  /// A file that stays has no effect on a node that has the entry.
  func remove() { try? files.remove(path) }

  private static func encode(_ needed: LogPosition, _ node: NodeID) -> [UInt8] {
    var bytes: [UInt8] = []
    for number in [node, needed.index, needed.term] { bytes.appendField(number) }
    bytes.appendField(CRC32C.checksum(bytes))
    return bytes
  }
}
