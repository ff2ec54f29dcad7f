internal import Kernel
internal import Primitives
internal import SnapshotStorageAPI

extension SnapshotHead {
  /// - Throws: `DamagedSnapshot`, or a `SnapshotStorageError` that names the file.
  init(of name: String, in storage: any SnapshotStorage, upTo extent: Extent) throws {
    do { self = try SnapshotHead(upTo: extent) { try storage.read(name, receive: $0) } } catch {
      throw error is DamagedSnapshot ? error : SnapshotStorageError(reading: name, error)
    }
  }
}
