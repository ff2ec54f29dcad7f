internal import Archive
internal import Files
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
    if File.exists(compressed) { return unlink(path) == 0 }
    guard let status = File.status(path), Int64(status.st_size) <= maxBytes else { return false }
    let folder = LogFolder(log: path)
    // Hidden, so that `audit.log*` does not match it.
    let partial = folder.folder + "." + folder.name + ".part"
    do { try compress(path, to: partial, like: status).commit(as: compressed) } catch {
      unlink(partial)
      return false
    }
    return unlink(path) == 0
  }

  private static func compress(_ path: String, to partial: String, like status: stat) throws(FileFailure) -> OpenFile {
    let output: OpenFile = try .creating(partial, followsLink: false)
    let input = try OpenFile(path, flags: O_RDONLY | O_NOFOLLOW)
    let writer = GzipWriter()
    while let piece = try input.nextPiece() { try output.write(writer.write(piece)) }
    try output.write(writer.finish())
    // Only root can give files away.
    _ = fchown(output.descriptor, status.st_uid, status.st_gid)
    let times = [status.st_atim, status.st_mtim]
    guard fchmod(output.descriptor, status.st_mode & 0o777) == 0, futimens(output.descriptor, times) == 0 else {
      throw FileFailure(.write, partial)
    }
    return output
  }
}
