internal import Glibc
internal import Primitives

/// Finds where LMDB has mapped the state's file, because LMDB does not say it.
enum StateMapping {
  /// The mapped memory, after undoing `mlockall` for it. It only contains encrypted data, so it need not stay out of
  /// swap space. Nil if the mapping is not found.
  static func unlocked(of folder: String) -> UnsafeRawBufferPointer? {
    let bytes = find(folder + "/data.mdb")
    if let bytes { munlock(bytes.baseAddress, bytes.count) }
    return bytes
  }

  /// Compares the inode, because the kernel shows the resolved path. On some file systems (btrfs, overlayfs), it also
  /// shows another device than stat(2).
  private static func find(_ path: String) -> UnsafeRawBufferPointer? {
    var file = stat()
    guard stat(path, &file) == 0, let mappings = fopen("/proc/self/maps", "re") else { return nil }
    defer { fclose(mappings) }
    var line = [CChar](repeating: 0, count: Int(PATH_MAX) + 128)
    while fgets(&line, Int32(line.count), mappings) != nil {
      // `begin-end rights offset device inode path` (proc_pid_maps(5)).
      let text = String(nullTerminated: line)
      let fields = text.split(separator: " ", maxSplits: 5, omittingEmptySubsequences: true)
      guard fields.count == 6, fields[5].hasSuffix("/data.mdb\n"), UInt64(fields[4]) == UInt64(file.st_ino) else {
        continue
      }
      let bounds = fields[0].split(separator: "-").compactMap { UInt($0, radix: 16) }
      guard bounds.count == 2, let start = UnsafeRawPointer(bitPattern: bounds[0]) else { continue }
      return UnsafeRawBufferPointer(start: start, count: Int(clamping: bounds[1] &- bounds[0]))
    }
    return nil
  }

  /// Whether this process can map so many more bytes.
  static func hasAddressSpace(for byteCount: Int) -> Bool {
    let mapping = mmap(nil, byteCount, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0)
    guard let mapping, mapping != MAP_FAILED else { return false }
    munmap(mapping, byteCount)
    return true
  }
}
