internal import CLMDB
internal import Glibc
internal import Primitives
internal import StorageAPI

/// LMDB reuses the pages of deleted values, but never returns them to the file system.
extension LMDBState {
  struct Usage {
    /// The pages with records.
    var live = 0
    /// The space on the volume.
    var allocated = 0
    var fileSize = 0
  }

  /// Frees the disk space of unused pages. The file keeps its length and gets holes, so this needs no space. Nobody may
  /// write meanwhile.
  /// - Parameter checked: the free pages that a complete check has found. A damaged list must not erase values.
  /// - Returns: false if a reader may still need the pages.
  func punchHoles(in checked: PageSet) throws(StoreError) -> Bool {
    guard waitForOlderReaders(atMost: .milliseconds(200)) else { return false }
    guard let file = try StateFile.read(descriptor, path: folder + "/data.mdb") else { return true }
    for run in try file.freePages().runs(alsoIn: checked) + [file.surplus] where !run.isEmpty {
      let code = coffer_lmdb_punch_hole(
        descriptor, Int64(run.lowerBound * file.pageSize), Int64(run.count * file.pageSize))
      if code != 0 { break }
    }
    return true
  }

  /// Opens the state, and first replaces a file that is mostly unused by a compact copy.
  static func openCompact(folder: String, checkTime: TimeSpan?) throws(StoreError) -> LMDBState {
    let state = try LMDBState(folder: folder, checkTime: checkTime)
    let usage = state.usage
    let copy = folder + "/compact"
    defer {
      unlink(copy + "/data.mdb")
      rmdir(copy)
    }
    // The copy delays the start, so large states only get holes.
    guard state.isChecked, usage.fileSize > 2 * usage.live + (8 << 20), usage.live < 256 << 20, state.copy(to: copy)
    else { return state }
    state.close()
    _ = rename(copy + "/data.mdb", folder + "/data.mdb")
    return try LMDBState(folder: folder, checkTime: checkTime)
  }

  /// True if the copy is intact and durable.
  private func copy(to folder: String) -> Bool {
    mkdir(folder, 0o700)
    let target = Glibc.open(folder + "/data.mdb", O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
    guard target >= 0 else { return false }
    defer { Glibc.close(target) }
    guard mdb_env_copyfd2(environment, target, UInt32(MDB_CP_COMPACT)) == 0, fsync(target) == 0 else { return false }
    let isIntact = try? StateFile.reading(in: folder) { file throws(StoreError) in try file.check() != nil }
    return isIntact == true
  }
}
