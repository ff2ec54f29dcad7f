package import Consensus
internal import Glibc
package import Primitives
package import StorageAPI

/// What the data folder of a stopped node contains.
package struct DataFolderState: Sendable {
  /// Nil if the data belongs to no cluster.
  package let members: ClusterConfiguration?
  /// The last entry of the log. Of two nodes of a cluster, the one with the higher term has the newer data, and in the
  /// same term the one with the higher index.
  package let last: LogPosition
  package let lastChange: Timestamp

  /// Throws if a server uses the folder, if it is damaged, or if it contains no data.
  package init(folder: String) throws(StoreError) {
    let log = folder + "/log"
    let files = (try? LocalFileSystem().names(in: log)) ?? []
    guard !files.isEmpty else {
      // A damaged state database can be salvaged without a log.
      let hasState = try FolderInspection.check(folder) != nil
      throw .unavailable(folder + (hasState ? " has data in its state database, but no log" : " contains no data"))
    }
    lastChange = files.map { Self.modified(log + "/" + $0) }.max() ?? Timestamp(seconds: 0)
    let store = try RaftStore.open(RaftStoreSettings(folder: folder, nodeID: "")) { _, _ in }
    defer { store.close() }
    members = try store.newestMembers
    let logged = store.log.segments.last
    let committed = store.state.committed
    last = Self.isOlder(logged, than: committed) ? committed : logged
  }

  /// Beside a running server, whose log stands still while its cluster has no majority.
  package init(inUse folder: String, members: ClusterConfiguration?) throws(StoreError) {
    let log = folder + "/log"
    let header = try StateFile.reading(in: folder + "/state") { file throws(StoreError) in try file.check()?.header }
    let extent = (header ?? nil)?.extent ?? .start
    let logged = try SegmentLog(inspecting: log, state: extent).last
    self.members = members
    last = Self.isOlder(logged, than: extent.position) ? extent.position : logged
    lastChange =
      ((try? LocalFileSystem().names(in: log)) ?? []).map { Self.modified(log + "/" + $0) }.max()
      ?? Timestamp(seconds: 0)
  }

  private static func modified(_ path: String) -> Timestamp {
    var status = stat()
    return Timestamp(seconds: stat(path, &status) == 0 ? Int64(status.st_mtim.tv_sec) : 0)
  }

  /// The position in the form that commands print and read.
  package var position: String { "\(last.term):\(last.index)" }

  /// Nil if the text is not a position.
  package static func position(_ text: String) -> LogPosition? {
    let parts = text.split(separator: ":", omittingEmptySubsequences: false).map { UInt64($0) }
    guard parts.count == 2, let term = parts[0], let index = parts[1] else { return nil }
    return LogPosition(index: index, term: term)
  }

  package func isOlder(than other: LogPosition) -> Bool { Self.isOlder(last, than: other) }

  private static func isOlder(_ one: LogPosition, than other: LogPosition) -> Bool {
    (one.term, one.index) < (other.term, other.index)
  }
}
