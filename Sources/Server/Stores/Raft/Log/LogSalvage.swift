internal import Consensus
internal import Glibc
internal import Primitives
internal import StorageAPI

/// The entries of a single node's log that follow its state database without a gap. Earlier ones are not needed.
struct LogSalvage {
  private let folder: String
  private let state: LogPosition
  private let files: LocalFileSystem = LocalFileSystem()
  private var entries: [LogEntry] = []
  /// The last entry that a readable frame tells of.
  private var lastSeen: UInt64 = 0
  private var hasClusterFormat: Bool = false

  private static let entriesPerFrame: Int = 64

  private var lastIndex: UInt64 { entries.last?.index ?? state.index }

  var summary: String {
    let loss =
      lastSeen > lastIndex
      ? "Entries \(lastIndex + 1) to \(lastSeen) are lost." : "Entries after \(lastIndex) are lost, if there were any."
    return "the log was damaged. Kept \(entries.count) entries that follow the state database. \(loss)"
  }

  /// Nil if the log is intact, and continues the state.
  /// - Parameter folder: the data folder.
  init?(folder: String, after state: LogPosition) throws(StoreError) {
    self.folder = folder
    self.state = state
    let log = folder + "/log"
    let segments: [String]
    do throws(StorageFileError) {
      segments = try files.names(in: folder).contains("log") ? files.names(in: log).filter { $0.hasSuffix(".log") } : []
    } catch { throw error.storeError }
    if !segments.isEmpty {
      do throws(StoreError) {
        _ = try SegmentLog(inspecting: log, state: StateExtent(state))
        return nil
      } catch { guard case .damaged = error else { throw error } }
    }
    do throws(StorageFileError) {
      for name in segments.sorted() {
        let file = try files.open(log + "/" + name, creating: false)
        try file.read(at: 0, count: file.size()).withUnsafeBytes { collect($0) }
      }
    } catch { throw error.storeError }
  }

  private mutating func collect(_ segment: UnsafeRawBufferPointer) {
    // The checksums of the frames tell if the salt is intact.
    guard let header = SegmentHeader(unchecked: segment) else { return }
    if header.version == SegmentHeader.clusterVersion { hasClusterFormat = true }
    let stored = state.index
    var offset = SegmentHeader.size
    while offset < segment.count {
      let frame = LogFrame.frame(at: offset, in: segment, salt: header.salt)
      offset += frame?.size ?? 8
      guard let frame else { continue }
      lastSeen = frame.firstIndex - 1 + UInt64(frame.count)
      guard frame.firstIndex - 1 <= lastIndex, let found = frame.entries() else { continue }
      while let last = entries.last, last.index >= frame.firstIndex { entries.removeLast() }
      entries += found.filter { $0.index > stored }
    }
  }

  /// Puts a log with these entries in the place of the damaged one, which moves to the folder `aside`.
  func replaceLog(aside: String, owner: stat) throws(StoreError) {
    let new = aside + "/new-log"
    // Small segments also fit on small volumes.
    let settings: SegmentLog.Settings = .init(folder: new, segmentBytes: 64 << 10)
    let log = try SegmentLog(settings, files: files, random: .system, state: StateExtent(state))
    if hasClusterFormat { try log.markAsCluster() }
    for start in stride(from: 0, to: entries.count, by: Self.entriesPerFrame) {
      try log.append(Array(entries[start...].prefix(Self.entriesPerFrame)))
    }
    do throws(StorageFileError) {
      for name in try files.names(in: new) + ["."] { _ = chown(new + "/" + name, owner.st_uid, owner.st_gid) }
      if try files.names(in: folder).contains("log") { try files.rename(folder + "/log", to: aside + "/log") }
      try files.rename(new, to: folder + "/log")
      try files.syncFolder(aside)
      try files.syncFolder(folder)
    } catch { throw error.storeError }
  }
}
