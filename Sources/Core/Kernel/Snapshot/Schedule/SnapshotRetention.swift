internal import Primitives

/// Decides which files of a folder a schedule deletes.
struct SnapshotRetention {
  /// Stands for the cluster of a file that has no tag in its name.
  static let unknownCluster: String = "unknown"

  private(set) var expired: [String] = []
  private(set) var otherClusters: [String] = []
  private(set) var passedOver: [String] = []

  /// - Parameters:
  ///   - newest: the file that was stored last. If the clock was wrong before, older ones can have later names. Those
  ///     go first, or they would take the places of newer ones for years.
  ///   - isOwn: proves that this cluster has written a file without a tag. Nil if it is no snapshot.
  init(
    _ names: [String], newest: SnapshotName, retain: Int, previous: SnapshotScheduleStatus = SnapshotScheduleStatus(),
    isOwn: (String) throws -> Bool?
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
    // Unknown files have data that this server never had, except for the restored one. For earlier releases, that is
    // the first.
    func files(after start: Timestamp, before end: Timestamp) -> [SnapshotName] {
      own.filter { $0.time > start && $0.time < end && $0.time.seconds != previous.begun?.seconds }
    }
    var unknown = previous.knownUntil.map { files(after: $0, before: newest.time) } ?? []
    if previous.begun == nil { unknown = Array(unknown.dropFirst()) }
    if let pause = previous.uncheckedPause { unknown += files(after: pause.start, before: pause.end) }
    let kept = StringSet(previous.passedOver + unknown.map(\.text))
    passedOver = own.map(\.text).filter { kept.contains($0) }
    own.removeAll { kept.contains($0.text) }
    let ordered = own.filter { $0.time > newest.time } + own.filter { $0.time <= newest.time }
    expired = ordered.dropLast(retain - 1).map(\.text)
    otherClusters = others.sorted(by: <)
  }
}
