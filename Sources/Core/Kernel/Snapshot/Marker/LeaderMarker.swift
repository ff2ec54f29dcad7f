package import EngineAPI
package import Primitives
package import SnapshotStorageAPI

/// The sign of life that a leader keeps beside its snapshots in a bucket.
package struct LeaderMarker: Record, Equatable {
  static let interval: TimeSpan = .seconds(30)
  /// A cluster whose marker is this old counts as lost.
  package static let timeout: TimeSpan = .seconds(90)
  private static let maxBytes: Int = 4096

  /// The ID of the last restore, which tells two servers of one cluster apart. Empty for the original.
  var restoreID: String = ""
  var restoreTime: Timestamp = Timestamp(seconds: 0)
  /// The Raft term, which tells the leaders of one server apart.
  var term: Int = 0
  var node: String = ""
  var time: Timestamp = Timestamp(seconds: 0)

  package init() {}

  package static let schema: RecordSchema<LeaderMarker> = RecordSchema("a leader's marker") { marker in
    marker.state(\.restoreID, "restore_id")
    marker.state(\.restoreTime, "restore_time")
    marker.state(\.term, "term")
    marker.state(\.node, "node")
    marker.state(\.time, "time").essential()
  }

  /// - Parameter tag: see `SnapshotName.tag`.
  package static func name(ofCluster tag: String) -> String { "leader-\(tag).json" }

  package static func names(in storage: any SnapshotStorage) throws -> [String] {
    try storage.names(beginningWith: "leader-").filter { $0.hasSuffix(".json") && !$0.utf8.contains(UInt8(ascii: "/")) }
  }

  /// When a marker was last renewed: by the bucket's clock, or else by those of the servers. Nil if there is none.
  package static func renewal(of name: String, in storage: any SnapshotStorage) throws -> FileModification? {
    try storage.modification(of: name)
      ?? read(name, in: storage).map { FileModification(time: $0.time, age: WallClock.system.now() - $0.time) }
  }

  /// Nil if there is none, or if the file is something else.
  static func read(_ name: String, in storage: any SnapshotStorage) throws -> LeaderMarker? {
    struct TooLarge: Error {}
    var bytes: [UInt8] = []
    do {
      try storage.read(name) { piece in
        bytes += piece
        if bytes.count > maxBytes { throw TooLarge() }
      }
    } catch let error as SnapshotStorageError where error.isMissing { return nil } catch is TooLarge { return nil }
    return try? LeaderMarker(encoded: bytes)
  }
}
