import Consensus
import Glibc
import Primitives
import StorageAPI
import Testing

@testable import RaftStore

@Suite struct VolumeTests {
  private static func put(_ key: String, _ size: Int) -> WriteBatch.Write {
    .put(key: key, value: [UInt8](repeating: 1, count: size))
  }

  /// Keys that begin with "old" have 500 bytes.
  private func purpose(_ writes: WriteBatch.Write...) throws -> BatchPurpose {
    try BatchPurpose(WriteBatch(writes: writes)) { $0.hasPrefix("old") ? 500 : nil }
  }

  @Test func tellsDeletionsFromNewData() throws {
    #expect(try purpose(.deletePrefix("a/"), .delete(key: "absent")) == .essential)
    #expect(try purpose(.delete(key: "old-version"), Self.put("old-metadata", 520)) == .essential)
    #expect(try purpose(Self.put("core/versions/1", 100)) == .essential)
    #expect(try purpose(Self.put("old-token", 520), Self.put("marker", 34)) == .smallChange)
    #expect(try purpose(Self.put("logical/id/revoked/01", 900)) == .smallChange)
    #expect(try purpose(Self.put("new", 34)) == .growth)
    #expect(try purpose(Self.put("old", 5000)) == .growth)
    #expect(try purpose(Self.put("new-version", 50), Self.put("old-metadata", 520)) == .growth)
    #expect(try purpose(.delete(key: "absent"), Self.put("new", 50)) == .growth)
    #expect(try purpose(.delete(key: "old"), Self.put("new", 50_000)) == .growth)
    #expect(try purpose(Self.put("raft/restore/1", 1 << 20)) == .growth)
  }

  @Test func theLogGoesOnWithoutFileDescriptors() throws {
    let disk = SimulatedDisk(random: .seeded(1))
    let files = ScarceFiles(disk: disk)
    let settings = SegmentLog.Settings(folder: "/log", segmentBytes: 256)
    let log = try SegmentLog(settings, files: files, random: .seeded(1), state: .start)
    let entries = (1...20 as ClosedRange<UInt64>).map {
      LogEntry(index: $0, term: 1, kind: .batch, payload: [1, 2, 3])
    }
    for entry in entries {
      files.isShort.withLock { $0 = entry.index < 18 }
      try log.append([entry])
    }
    #expect(log.segmentCount == 2)
    disk.restart(powerLoss: true)
    #expect(
      try SegmentLog(settings, files: disk, random: .seeded(1), state: .start).read(from: 1, atMost: 99) == entries)
  }

  @Test func warnsOfNetworkFileSystems() {
    #expect(FolderInspection.warning(forFileSystem: 0x6969, "/data")?.hasPrefix("/data is on NFS") == true)
    #expect(FolderInspection.warning(forFileSystem: 0xEF53, "/data") == nil)
  }
}

/// A disk on which opening a file can fail for lack of descriptors.
private struct ScarceFiles: FileSystem {
  let disk: SimulatedDisk
  let isShort = Locked(false)

  func open(_ path: String, creating: Bool) throws(StorageFileError) -> any StoredFile {
    if isShort.withLock({ $0 }) { throw StorageFileError(operation: "opening", code: EMFILE) }
    return try disk.open(path, creating: creating)
  }

  func names(in folder: String) throws(StorageFileError) -> [String] { try disk.names(in: folder) }
  func makeFolder(_ path: String) {}
  func rename(_ path: String, to new: String) throws(StorageFileError) { try disk.rename(path, to: new) }
  func remove(_ path: String) throws(StorageFileError) { try disk.remove(path) }
  func syncFolder(_ path: String) throws(StorageFileError) { try disk.syncFolder(path) }
}
