package import Primitives
package import SnapshotStorageAPI

/// Finds the snapshots to restore if somebody names only their folder.
package struct SnapshotFolder {
  /// A file with what it says about itself. Its verification covers both time and cluster, but not its name.
  package struct Candidate {
    package let name: String
    package let time: Timestamp?
    /// The tag of its cluster.
    package let cluster: String?

    fileprivate var order: (Timestamp, String) { (time ?? Timestamp(seconds: 0), name) }
  }

  private let storage: any SnapshotStorage

  package init(_ storage: any SnapshotStorage) { self.storage = storage }

  /// Returns the names of the snapshot files in the folder, with those that follow changes. Other subfolders are left
  /// out, because they belong to other installations.
  package func names() throws -> [String] {
    try ["", SnapshotName.recentFolder].flatMap { folder in
      try storage.names(beginningWith: folder).filter {
        $0.hasSuffix(SnapshotName.ending) && !$0.utf8.dropFirst(folder.utf8.count).contains(UInt8(ascii: "/"))
      }
    }
  }

  /// Returns the snapshots that a restore should try, newest first.
  /// - Parameter unreadable: is called for each damaged file that is left out.
  /// - Throws: if the folder has no readable snapshot, or has snapshots of several clusters.
  package func candidates(
    _ keys: SnapshotKeys, unreadable: (_ name: String, DamagedSnapshot) -> Void
  ) throws -> [Candidate] {
    var entries: [Candidate] = []
    // The last ones come first, because a running server soon deletes them.
    for name in try names().reversed() {
      do { entries.append(try candidate(name, keys)) } catch let damage as DamagedSnapshot {
        unreadable(name, damage)
      } catch let error as SnapshotStorageError where error.isMissing {
        // Its server has deleted it since, so it has stored a newer one.
      }
    }
    entries.sort { $0.order > $1.order }
    var newest: [Candidate] = []
    for entry in entries where entry.cluster != nil && !newest.contains(where: { $0.cluster == entry.cluster }) {
      newest.append(entry)
    }
    guard newest.count <= 1 else {
      let list = newest.map { "\($0.cluster ?? "") (the last is \($0.name))" }.joined(separator: ", ")
      throw SnapshotStorageError(
        "the folder has snapshots of several clusters: \(list). Name one snapshot, or move the others away")
    }
    if entries.isEmpty { throw SnapshotStorageError("\(storage.url(of: "")) has no readable snapshot") }
    // Snapshots dated more than a day in the future go last. A clock that was ahead took them, so they are older than
    // they say.
    let tomorrow = WallClock.system.now() + .hours(24)
    return entries.filter { $0.order.0 <= tomorrow } + entries.filter { $0.order.0 > tomorrow }
  }

  private func candidate(_ name: String, _ keys: SnapshotKeys) throws -> Candidate {
    let head = try SnapshotHead(onlyOrigin: true) { try storage.read(name, receive: $0) }
    let cluster = try head.clusterID(keys).map(SnapshotName.tag)
    if let named = SnapshotName(name)?.cluster, let cluster, named != cluster {
      throw DamagedSnapshot("it is of another cluster than its name says")
    }
    return Candidate(name: name, time: head.time, cluster: cluster)
  }
}
