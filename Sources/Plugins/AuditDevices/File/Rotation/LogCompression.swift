internal import Archive
internal import Glibc
internal import Primitives

/// Compresses a rotated file with gzip.
enum LogCompression {
  /// `audit verify` and `audit query` decompress files in memory up to this size.
  static let maxBytes: Int64 = 512 << 20

  /// Replaces the file by `PATH.gz` with the same owner, mode and time. If this fails, the file remains.
  static func replace(_ path: String) -> Bool {
    let compressed = path + RotationSeries.compressedSuffix
    // The server stopped before it could delete the file.
    if access(compressed, F_OK) == 0 { return unlink(path) == 0 }
    var status = stat()
    guard stat(path, &status) == 0, Int64(status.st_size) <= maxBytes else { return false }
    let folder = LogFolder(log: path)
    // Hidden, so that `audit.log*` does not match it.
    let partial = folder.folder + "." + folder.name + ".part"
    guard write(path, to: partial, like: status), rename(partial, compressed) == 0 else {
      unlink(partial)
      return false
    }
    return unlink(path) == 0
  }

  private static func write(_ path: String, to partial: String, like status: stat) -> Bool {
    let output = open(partial, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0o600)
    guard output >= 0 else { return false }
    defer { close(output) }
    let writer = GzipWriter()
    guard FilePieces.read(path, { writeAll(writer.write($0), output) }), writeAll(writer.finish(), output) else {
      return false
    }
    // Only root can give files away.
    _ = fchown(output, status.st_uid, status.st_gid)
    let times = [status.st_atim, status.st_mtim]
    return fchmod(output, status.st_mode & 0o777) == 0 && futimens(output, times) == 0 && fsync(output) == 0
  }

  private static func writeAll(_ bytes: [UInt8], _ descriptor: Int32) -> Bool {
    var written = 0
    while written < bytes.count {
      let count = bytes.withUnsafeBytes { buffer in
        Glibc.write(descriptor, buffer.baseAddress.map { $0 + written }, buffer.count - written)
      }
      if count > 0 { written += count } else if count == 0 || errno != EINTR { return false }
    }
    return true
  }
}
