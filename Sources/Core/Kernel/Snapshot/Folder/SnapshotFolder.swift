internal import Primitives
package import SnapshotStorageAPI

/// Finds the snapshots to restore if somebody names only their folder.
package struct SnapshotFolder {
  private struct Entry {
    let name: String
    let time: Timestamp
    let cluster: String?
  }

  private let storage: any SnapshotStorage

  package init(_ storage: any SnapshotStorage) { self.storage = storage }

  /// Returns the names of the snapshot files in the folder. Subfolders are left out, because they belong to other
  /// installations.
  package func names() throws -> [String] {
    try storage.names(beginningWith: "").filter { $0.hasSuffix(SnapshotName.ending) && !$0.utf8.contains(0x2F) }
  }

  /// Returns the names of the snapshots that a restore should try, newest first.
  /// - Parameter unreadable: is called for each damaged file that is left out.
  /// - Throws: if the folder has no readable snapshot, or has snapshots of several clusters.
  package func candidates(
    _ keys: SnapshotKeys, unreadable: (_ name: String, DamagedSnapshot) -> Void
  ) throws -> [String] {
    var entries: [Entry] = []
    for name in try names() {
      do { entries.append(try entry(name, keys)) } catch let damage as DamagedSnapshot { unreadable(name, damage) }
    }
    entries.sort { $0.time == $1.time ? $0.name > $1.name : $0.time > $1.time }
    var newest: [Entry] = []
    for entry in entries where entry.cluster != nil && !newest.contains(where: { $0.cluster == entry.cluster }) {
      newest.append(entry)
    }
    guard newest.count <= 1 else {
      let list = newest.map { "\($0.cluster ?? "") (the last is \($0.name))" }.joined(separator: ", ")
      throw SnapshotStorageError(
        "the folder has snapshots of several clusters: \(list). Name one snapshot, or move the others away")
    }
    if entries.isEmpty { throw SnapshotStorageError("\(storage.url(of: "")) has no readable snapshot") }
    // Snapshots dated more than a day in the future go last. A clock that was ahead named them, so they are older than
    // their names say.
    let tomorrow = WallClock.system.now() + .hours(24)
    return (entries.filter { $0.time <= tomorrow } + entries.filter { $0.time > tomorrow }).map(\.name)
  }

  private func entry(_ name: String, _ keys: SnapshotKeys) throws -> Entry {
    if let parsed = SnapshotName(name), parsed.cluster != nil {
      return Entry(name: name, time: parsed.time, cluster: parsed.cluster)
    }
    let head = try SnapshotHead { try storage.read(name, receive: $0) }
    return Entry(
      name: name, time: head.time ?? Timestamp(seconds: 0), cluster: try head.clusterID(keys).map(SnapshotName.tag))
  }
}
