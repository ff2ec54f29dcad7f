internal import CSystem
internal import Consensus
internal import Glibc
internal import Primitives
package import StorageAPI

/// Checks a data folder without changing a file.
package enum FolderInspection {
  /// Beside a running server, this only checks the state database.
  /// - Returns: what was checked. Nil if the folder has no data.
  /// - Throws: `damaged` with instructions.
  package static func check(_ folder: String) throws(StoreError) -> String? {
    try RaftStore.advising(folder) { () throws(StoreError) -> String? in
      try DamageMark.checkDifference(in: folder)
      if isInUse(folder) { return try checkBesideServer(folder) }
      // A start completes the replacement of state and log.
      if access(folder + "/state/next.mdb", F_OK) == 0 { return nil }
      let state = try StateFile.reading(in: folder + "/state") { file throws(StoreError) in try file.check()?.header }
      let extent = (state ?? nil)?.extent ?? .start
      let position = extent.position
      let files = UnchangedFiles()
      guard (try? files.names(in: folder + "/log"))?.contains(where: { $0.hasSuffix(".log") }) == true else {
        try SegmentLog.check(folder + "/log", endingAt: nil, completes: extent)
        return position.index > 0 ? "the state database is intact" : nil
      }
      let log = try SegmentLog(inspecting: folder + "/log", state: extent)
      let isMember = try StateInspection.value(ClusterRecord.key, in: folder) != nil
      try RaftStore.checkFilesMatch(log, try ElectionFile(folder: folder, files: files), position, isMember: isMember)
      return "the state database, the log and the term are intact"
    }
  }

  /// The server does not know of this reader. So a result only counts if the server has written nothing meanwhile.
  private static func checkBesideServer(_ folder: String) throws(StoreError) -> String {
    func transaction() throws(StoreError) -> UInt64? { try StateFile.reading(in: folder + "/state") { $0.transaction } }
    let before = try transaction()
    do throws(StoreError) {
      _ = try StateFile.reading(in: folder + "/state") { file throws(StoreError) in try file.check() != nil }
      return "the state database is intact"
    } catch {
      if try transaction() == before { throw error }
      return "a server is writing the state database, and checks it itself"
    }
  }

  package static func isInUse(_ folder: String) -> Bool {
    let descriptor = open(folder + "/lock", O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return false }
    defer { close(descriptor) }
    return flock(descriptor, LOCK_SH | LOCK_NB) != 0
  }

  /// Whether no server has opened the folder yet. The lock file also stays when the data is set aside.
  package static func isNew(_ folder: String) -> Bool {
    ["/lock", "/state"].allSatisfy { access(folder + $0, F_OK) != 0 }
  }

  /// A warning if the folder is on NFS or SMB, or would be created there.
  package static func remoteFileSystemWarning(_ folder: String) -> String? {
    let path = folder.withoutTrailingSlash
    let parent = path.utf8.lastIndex(of: UInt8(ascii: "/")).map { String(decoding: path.utf8[...$0], as: UTF8.self) }
    var system = statfs()
    guard statfs(folder, &system) == 0 || statfs(parent ?? ".", &system) == 0 else { return nil }
    return warning(forFileSystem: UInt32(truncatingIfNeeded: system.f_type), folder)
  }

  /// - Parameter type: a magic number of statfs(2).
  static func warning(forFileSystem type: UInt32, _ folder: String) -> String? {
    let names: [UInt32: String] = [0x6969: "NFS", 0x517B: "SMB", 0xFF53_4D42: "SMB", 0xFE53_4D42: "SMB"]
    return names[type].map {
      "\(folder) is on \($0), where the state database can be damaged: use a local disk or a block volume (ReadWriteOnce)"
    }
  }
}
