internal import Consensus
internal import Glibc
internal import Primitives
internal import StorageAPI

/// The state of another node, which arrives in a folder of its own. When it is complete, it replaces the current state,
/// and the log begins anew. A crash at any moment leaves either the old state with its log, or the new one.
struct IncomingState {
  private let folder: String
  private let state: LMDBState

  /// - Parameter folder: the data folder.
  init(folder: String, files: any FileSystem = LocalFileSystem()) throws(StoreError) {
    self.folder = folder
    let path = folder + "/incoming"
    do throws(StorageFileError) {
      try files.makeFolder(path)
      // An earlier attempt may have left a part.
      for name in try files.names(in: path) { try files.remove(path + "/" + name) }
    } catch { throw error.storeError }
    state = try LMDBState(folder: path)
  }

  func add(_ changes: Changes) throws(StoreError) {
    if !changes.isEmpty { try state.advance(by: changes, to: .start) }
  }

  /// Makes the state complete and durable, and returns the members in it.
  func finish(at position: LogPosition) throws(StoreError) -> SnapshotPoint? {
    try state.advance(by: Changes(), to: position)
    guard let reading = try state.beginReading() else { return nil }
    defer { reading.end() }
    _ = try reading.verify(atMost: nil)
    guard let record = try reading.value(Array(ClusterRecord.key.utf8)),
      let configuration = ClusterConfiguration(encoded: record.bytes)
    else { return nil }
    return SnapshotPoint(position: position, configuration: configuration, configurationIndex: record.index)
  }

  func close() { state.close() }

  /// Closes an incomplete state, and frees its space.
  func discard() {
    close()
    Self.remove(in: folder)
  }

  static func remove(in folder: String) {
    for name in ["data.mdb", "lock.mdb"] { unlink(folder + "/incoming/" + name) }
    rmdir(folder + "/incoming")
  }

  /// Replaces the current state by the complete one. The state and the log must be closed.
  static func adopt(folder: String, files: any FileSystem = LocalFileSystem()) throws(StoreError) {
    do throws(StorageFileError) {
      // From here on, the new state counts, also after a crash.
      try files.rename(folder + "/incoming/data.mdb", to: folder + "/state/next.mdb")
      try files.syncFolder(folder + "/state")
    } catch { throw error.storeError }
    try completeAdoption(folder: folder, files: files)
  }

  /// Completes a replacement that a crash has interrupted. Call it before the state and the log are opened.
  static func completeAdoption(folder: String, files: any FileSystem = LocalFileSystem()) throws(StoreError) {
    let state = folder + "/state"
    let log = folder + "/log"
    do throws(StorageFileError) {
      guard try files.names(in: folder).contains("state"), try files.names(in: state).contains("next.mdb") else {
        return
      }
      for name in try files.names(in: log) { try files.remove(log + "/" + name) }
      try files.syncFolder(log)
      try files.rename(state + "/next.mdb", to: state + "/data.mdb")
      try files.syncFolder(state)
    } catch { throw error.storeError }
  }
}
