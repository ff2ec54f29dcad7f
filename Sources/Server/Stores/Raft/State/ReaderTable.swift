internal import CLMDB
internal import Glibc
internal import Primitives
internal import StorageAPI

/// LMDB's table of readers, `lock.mdb`. LMDB writes to it through a memory map. If the disk had no space for a mapped
/// page, the process would end, so this reserves the space.
enum ReaderTable {
  /// Call it only while the folder is locked, because no other process may read the state meanwhile.
  static func reserve(_ path: String, byteCount: Int) throws(StoreError) {
    let descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw StorageFileError(operation: "opening \(path)", code: errno).storeError }
    defer { close(descriptor) }
    // Copy-on-write file systems ignore reservations. Copying can be disabled only while the file is empty.
    if coffer_lmdb_disable_copy_on_write(descriptor) == 0 {
      guard ftruncate(descriptor, 0) == 0 else {
        throw StorageFileError(operation: "emptying \(path)", code: errno).storeError
      }
      _ = coffer_lmdb_disable_copy_on_write(descriptor)
    }
    let code = posix_fallocate(descriptor, 0, off_t(max(128 << 10, byteCount)))
    guard code == 0 || code == EOPNOTSUPP || code == EINVAL else {
      throw StorageFileError(operation: "reserving \(path)", code: code).storeError
    }
  }
}
