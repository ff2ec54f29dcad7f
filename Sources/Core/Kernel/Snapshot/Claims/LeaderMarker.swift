internal import EngineAPI
internal import Primitives
internal import SnapshotStorageAPI

/// The sign of life that a leader of Coffer 0.4 renews every 30 seconds. Such a leader does not see claims, so a
/// renewal counts as its objection.
struct LeaderMarker: Record, Equatable {
  private static let maxBytes: Int = 4096
  private static let timeout: TimeSpan = .seconds(90)

  /// The ID of the last restore, which tells two servers of one cluster apart. Empty for the original.
  var restoreID: String = ""
  var time: Timestamp = Timestamp(seconds: 0)

  static let schema: RecordSchema<LeaderMarker> = RecordSchema("a leader's marker") { marker in
    marker.state(\.restoreID, "restore_id")
    marker.state(\.time, "time").essential()
  }

  /// Nil if there is none, or if the file is something else.
  static func read(ofCluster tag: String, in storage: any SnapshotStorage) throws -> LeaderMarker? {
    let name = "leader-\(tag).json"
    do {
      return try storage.content(of: name, upTo: maxBytes).flatMap { try? LeaderMarker(encoded: $0) }
    } catch let error as SnapshotStorageError where error.isRefusal {
      // Ceph responds with 403 instead of 404 if the right to list is limited to a prefix.
      guard try storage.names(beginningWith: name).isEmpty else { throw error }
      return nil
    }
  }

  /// False if the cluster took the snapshot long after the last renewal. Its silence then says nothing.
  func wasKept(until snapshot: VerifiedSnapshot) -> Bool { snapshot.time ?? time < time + Self.timeout }
}
