internal import CSystem
internal import Consensus
internal import Glibc
internal import Primitives
internal import StorageAPI

/// A new state that is written beside the present one, and then takes its place in one step.
protocol SuccessorState: AnyObject {
  func put(_ key: [UInt8], _ value: StoredValue) throws(StoreError)
  /// Makes it complete and durable. The present state still counts.
  func finish(at position: LogPosition) throws(StoreError)
  /// Puts it in the place of the present state, and returns it. A crash leaves one of the two.
  func adopt() throws(StoreError) -> any StateStorage
}

extension LMDBState {
  func successor() throws(StoreError) -> any SuccessorState { try LMDBSuccessor(of: self) }
}

/// A database of its own, because LMDB keeps a whole transaction in memory. It is deleted unless it is adopted.
final class LMDBSuccessor: SuccessorState {
  private static let stepBytes = 1 << 20

  private let present: LMDBState
  private let state: LMDBState
  private var changes = Changes()

  fileprivate init(of present: LMDBState) throws(StoreError) {
    self.present = present
    Self.remove(in: present.folder)
    state = try LMDBState(folder: Self.folder(in: present.folder), mapBytes: 1 << 30)
  }

  deinit {
    state.close()
    Self.remove(in: present.folder)
  }

  private static func folder(in stateFolder: String) -> String { stateFolder + "/successor" }

  /// Also for what a crash has left.
  static func remove(in stateFolder: String) {
    let path = folder(in: stateFolder)
    for name in (try? LocalFileSystem().names(in: path)) ?? [] { unlink(path + "/" + name) }
    rmdir(path)
  }

  func put(_ key: [UInt8], _ value: StoredValue) throws(StoreError) {
    changes.copy(key, value)
    if changes.byteCount >= Self.stepBytes { try step(to: .start) }
  }

  func finish(at position: LogPosition) throws(StoreError) { try step(to: position) }

  private func step(to position: LogPosition) throws(StoreError) {
    try state.advance(by: changes, to: position)
    changes = Changes()
    state.trim()
    malloc_trim(0)
  }

  func adopt() throws(StoreError) -> any StateStorage {
    let files = LocalFileSystem()
    let folder = present.folder
    state.close()
    do throws(StorageFileError) {
      // Readers of the old state go on with its deleted files. Two databases must not share a table of readers, and
      // the volume may have no space for another one.
      try files.rename(state.folder + "/lock.mdb", to: folder + "/lock.mdb")
      try files.rename(state.folder + "/data.mdb", to: folder + "/data.mdb")
    } catch { throw error.storeError }
    do {
      try files.syncFolder(folder)
      // Readers wait, so the check of the new file runs in the background.
      return try LMDBState(folder: folder, checkTime: .zero)
    } catch {
      // Changes to the old state would be lost now.
      present.close()
      throw .outcomeUnknown("the new state database could not be opened: \(error); restart the server")
    }
  }
}
