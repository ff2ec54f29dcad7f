package import EngineAPI
internal import Kernel
package import Primitives

/// What happened to the snapshots of a schedule.
package struct SnapshotScheduleStatus: Record, Equatable {
  package struct Success: Record, Equatable {
    package var start: Timestamp = Timestamp(seconds: 0)
    package var end: Timestamp = Timestamp(seconds: 0)
    package var url: String = ""
    package var bytes: Int = 0
    /// Of the whole file, in hexadecimal.
    package var sha256: String = ""
    /// A digest of the seal's configuration at that time. Empty if the record has none.
    var seal: String = ""

    package init() {}

    init(start: Timestamp, end: Timestamp, url: String, bytes: Int, sha256: String, seal: String = "") {
      self.start = start
      self.end = end
      self.url = url
      self.bytes = bytes
      self.sha256 = sha256
      self.seal = seal
    }

    package static let schema: RecordSchema<Success> = RecordSchema("a snapshot") { snapshot in
      snapshot.state(\.start, "start").essential()
      snapshot.state(\.end, "end").essential()
      snapshot.state(\.url, "url").essential()
      snapshot.state(\.bytes, "bytes")
      snapshot.state(\.sha256, "sha256").essential()
      snapshot.state(\.seal, "seal")
    }
  }

  struct Pause: Record, Equatable {
    var start: Timestamp = Timestamp(seconds: 0)
    var end: Timestamp = Timestamp(seconds: 0)

    static let schema: RecordSchema<Pause> = RecordSchema("a pause between snapshots") { pause in
      pause.state(\.start, "start").essential()
      pause.state(\.end, "end").essential()
    }
  }

  /// The last snapshot that was stored, read back and decrypted.
  package var last: Success?
  /// Nil if the next attempt is due at once.
  package var lastAttempt: Timestamp?
  package var error = ""
  package var consecutiveErrors = 0
  /// The tags of other clusters with snapshots in the same folder.
  package var otherClusters: [String] = []
  /// Snapshots of this cluster that are newer than the one that it was restored from. They are never deleted.
  package var passedOver: [String] = []
  /// The snapshots of changes that this server has begun, oldest first. It deletes no others.
  var recentFiles: [String] = []
  /// Their sizes, by name.
  var recentBytes: StringMap<Int> = [:]
  /// Those of another server of this cluster, or from after the snapshot that this one was restored from.
  package var recentPassedOver: [String] = []
  /// The last restore whose newer snapshots are recorded.
  var restoreID: String = ""
  package var pace: BackupPace = BackupPace()
  /// Nil if the record has no such time.
  var created: Timestamp?
  /// Stored before each attempt, so that a scheduled snapshot knows its own time. Nil if the record has none.
  var begun: Timestamp?
  /// The pause before the first of the failed attempts. A restore can have left newer snapshots in it.
  var uncheckedPause: Pause?

  /// This server knows of no snapshot after it, except for that of `begun`.
  var knownUntil: Timestamp? { lastAttempt ?? last?.start ?? created.map { $0 - .seconds(1) } }

  package init() {}

  private static let retryInterval = TimeSpan.minutes(5)

  /// When the next snapshot is due. Nil means at once, also after an attempt while the clock was ahead.
  package func next(_ schedule: SnapshotSchedule, now: Timestamp) -> Timestamp? {
    guard let lastAttempt, !lastAttempt.isAhead(of: now) else { return nil }
    let pause = schedule.pause(after: lastAttempt)
    return lastAttempt + (consecutiveErrors > 0 ? min(pause, Self.retryInterval) : pause)
  }

  /// Whether the last snapshot needs keys that have been replaced since.
  func needsFormerKeys(seal: String) -> Bool { last.map { !$0.seal.isEmpty && $0.seal != seal } ?? false }

  package static let schema: RecordSchema<SnapshotScheduleStatus> = RecordSchema("a schedule's status") { status in
    status.state(\.error, "error")
    status.state(\.consecutiveErrors, "consecutive_errors")
    status.state(\.lastAttempt, "last_attempt")
    status.state(\.otherClusters, "other_clusters")
    status.state(\.passedOver, "passed_over")
    status.state(\.created, "created")
    status.state(\.begun, "begun")
    status.state(\.uncheckedPause, "unchecked_pause")
    status.state(\.last, "last")
    status.state(\.recentFiles, "recent_files").stored(.unlessDefault)
    status.state(\.recentBytes, "recent_bytes").stored(.unlessDefault)
    status.state(\.recentPassedOver, "recent_passed_over").stored(.unlessDefault)
    status.state(\.restoreID, "restore_id").stored(.unlessDefault)
    status.state(\.pace, "pace").stored(.unlessDefault)
  }
}
