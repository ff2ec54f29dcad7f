internal import Barrier
internal import EngineAPI
internal import Kernel
internal import Primitives
internal import StorageAPI

/// Keeps a server's standing in the storage.
///
/// The key contains the server's ID. So even a snapshot without an author in its metadata says whose it is.
struct StoredStanding: Sendable {
  /// Says that a second server uses the folder of a schedule. A server that finds one starts paused.
  private struct Stop: Record {
    var place: String = ""
    var restoreID: String = ""

    static let schema: RecordSchema<Stop> = RecordSchema("a stopped schedule") { stop in
      stop.state(\.place, "place")
      stop.state(\.restoreID, "restore_id")
    }
  }

  private let barrier: Barrier
  private let standings: StoredCollection<ServerStanding>
  private let stops: StoredCollection<Stop>

  init(_ barrier: Barrier) {
    self.barrier = barrier
    standings = StoredCollection(StorageView(barrier, prefix: ""), StoragePaths.standing)
    stops = StoredCollection(StorageView(barrier, prefix: ""), StoragePaths.stoppedSchedules)
  }

  /// What was stored last, by this server or by the one whose snapshot it has restored.
  func get() throws -> ServerStanding { try standings.names().last.flatMap { try standings[$0].get() } ?? .init() }

  func put(_ standing: ServerStanding) throws {
    let key = standings[standing.id.description].key
    var batch = WriteBatch()
    let outdated = try standings.names().map { standings[$0].key } + stops.names().map { stops[$0].key }
    for old in outdated where old != key { batch.delete(old) }
    batch.put(key, standing.encoded)
    _ = try barrier.commit(batch)
  }

  /// Whether the schedule has a `Stop`. That does not count in another folder, or after another restore.
  func isStopped(_ schedule: String, at place: String, restoreID: String) throws -> Bool {
    try stops[schedule].get().map { $0.place == place && $0.restoreID == restoreID } ?? false
  }
}
