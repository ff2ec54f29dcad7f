internal import Kernel
internal import Primitives

/// Decides which files in its folder a snapshot schedule deletes.
///
/// Only snapshots with this cluster's tag, or verified to be its own, and with the schedule's prefix can expire. After
/// a restore from an older snapshot, the newer ones are never deleted (`passedOver`), because they may have the only
/// copy of some data. Of the rest, the newest `retain` are kept.
struct SnapshotRetention {
  /// The cluster name that is reported for a snapshot of another cluster whose file name has no cluster tag.
  static let unknownCluster: String = "unknown"

  private(set) var expired: [String] = []
  private(set) var otherClusters: [String] = []
  private(set) var passedOver: [String] = []

  /// Sorts a folder's snapshots into those that have expired, were passed over by a restore, or are of other clusters.
  /// - Parameters:
  ///   - newest: the snapshot that was stored last. If the clock was wrong before, older files can have later times in
  ///     their names. Those are deleted first, or they would take the places of newer snapshots for years.
  ///   - restoredFrom: when the last restored snapshot was taken. Nothing until then was passed over.
  ///   - isOwn: verifies that this cluster wrote a file without a cluster tag. Returns nil if the file is not a
  ///     snapshot.
  init(
    _ names: [String], newest: SnapshotName, retain: Int, previous: SnapshotScheduleStatus = SnapshotScheduleStatus(),
    restoredFrom: Timestamp? = nil, isOwn: (String) throws -> Bool?
  ) rethrows {
    var own: [SnapshotName] = []
    var others: StringSet = []
    for name in names.compactMap({ SnapshotName($0) }) where name.text != newest.text {
      if let cluster = name.cluster {
        if cluster != newest.cluster {
          others.insert(cluster)
        } else if name.prefix == newest.prefix {
          own.append(name)
        }
      } else if name.prefix == newest.prefix, let isVerified = try isOwn(name.text) {
        if isVerified { own.append(name) } else { others.insert(Self.unknownCluster) }
      }
    }
    own.sort { $0.time < $1.time }
    // Snapshots that the schedule's stored status does not know, as after a restore from an older one, have data that
    // this server never had, so they are kept. The exception is the snapshot that was restored. If its time is not
    // recorded, it is taken to be the oldest unknown one.
    func files(after start: Timestamp, before end: Timestamp) -> [SnapshotName] {
      own.filter { $0.time > start && $0.time < end && $0.time.seconds != previous.begun?.seconds }
    }
    var unknown = previous.knownUntil.map { files(after: $0, before: newest.time) } ?? []
    if previous.begun == nil { unknown = Array(unknown.dropFirst()) }
    if let restoredFrom { unknown.removeAll { $0.time <= restoredFrom } }
    if let pause = previous.uncheckedPause { unknown += files(after: pause.start, before: pause.end) }
    let kept = StringSet(previous.passedOver + unknown.map(\.text))
    passedOver = own.map(\.text).filter { kept.contains($0) }
    own.removeAll { kept.contains($0.text) }
    let ordered = own.filter { $0.time > newest.time } + own.filter { $0.time <= newest.time }
    expired = ordered.dropLast(retain - 1).map(\.text)
    otherClusters = others.sorted(by: <)
  }
}
