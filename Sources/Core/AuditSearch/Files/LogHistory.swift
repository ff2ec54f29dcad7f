package import Files
internal import Glibc
internal import Primitives

/// The current file of a log, and those that the server or logrotate has rotated beside it, such as
/// `audit.log-20261224T053547Z.gz` and `audit.log.1`.
package struct LogHistory {
  /// gzip comes before the formats that a search can only report.
  private static let suffixes: [String] = [LogFile.compressedSuffix, ".bz2", ".xz", ".zst"]

  /// Newest first, and without the suffix of a compression.
  let paths: [String]
  private let current: LogFile

  /// - Parameter others: the files of other devices, whose names can look like rotated ones.
  package init(_ path: String, except others: [String]) throws(FileFailure) {
    // If the log is rotated after this, the listing has the same file again. The other order would miss a file.
    current = try LogFile(path, isRotated: false)
    let name = String(path.split(separator: "/").last ?? "")
    let folder = String(decoding: path.utf8.dropLast(name.utf8.count), as: UTF8.self)
    let names = try Folder.names(in: folder.isEmpty ? "." : folder)
    let foreign = others.filter { $0.utf8.count > path.utf8.count }
    var rotated: StringMap<Int> = [:]
    for other in names where other.hasPrefix(name) && !foreign.contains(where: { (folder + other).hasPrefix($0) }) {
      let compression = Self.suffixes.first { other.hasSuffix($0) } ?? ""
      let suffix = Array(other.utf8.dropFirst(name.utf8.count).dropLast(compression.utf8.count))
      guard suffix.count > 1, suffix.allSatisfy({ "0123456789-._TZ".utf8.contains($0) }) else { continue }
      rotated[String(decoding: suffix, as: UTF8.self)] = File.status(folder + other).map { Int($0.st_mtim.tv_sec) }
    }
    paths = [path] + Self.newestFirst(rotated).map { path + $0 }
  }

  /// Names order a series, because copying a folder can lose the times of its files.
  /// - Parameter changed: the time of the last change, by the suffix of the name.
  private static func newestFirst(_ changed: StringMap<Int>) -> [String] {
    func number(_ suffix: String) -> Int? {
      suffix.hasPrefix(".") && suffix.utf8.count <= 5 ? Int(String(suffix.dropFirst())) : nil
    }
    func newest(_ series: [String]) -> Int { series.first.flatMap { changed[$0] } ?? 0 }
    let suffixes = changed.map { $0.key }
    let numbered = suffixes.filter { number($0) != nil }.sorted { (number($0) ?? 0) < (number($1) ?? 0) }
    let dated = suffixes.filter { number($0) == nil }.sorted { $1 < $0 }
    return newest(numbered) > newest(dated) ? numbered + dated : dated + numbered
  }

  /// Nil if the file has been deleted, or is the current one under a new name.
  func file(at index: Int) throws(FileFailure) -> LogFile? {
    if index == 0 { return current }
    let path = paths[index]
    for suffix in ["", LogFile.compressedSuffix] {
      do throws(FileFailure) {
        let file = try LogFile(path + suffix, isRotated: true)
        return file.inode == current.inode ? nil : file
      } catch {
        if !error.isMissing { throw error }
      }
    }
    if Self.suffixes.contains(where: { File.exists(path + $0) }) { throw FileFailure(.read, path, code: EINVAL) }
    return nil
  }

  /// The name in the folder, with the suffix of a compression.
  func name(at index: Int) -> String {
    let suffix = ([""] + Self.suffixes).first { File.exists(paths[index] + $0) } ?? ""
    return String(paths[index].split(separator: "/").last ?? "") + suffix
  }

  func cursor(in file: LogFile, at index: Int, offset: Int?) throws(FileFailure) -> LogCursor {
    LogCursor(fingerprint: try file.fingerprint(), name: LogCursor.hash(paths[index].utf8), offset: offset)
  }

  /// Nil if the file of the cursor is gone, or is one of another node.
  func index(of cursor: LogCursor) -> Int? {
    let named = paths.indices.filter { LogCursor.hash(paths[$0].utf8) == cursor.name }
    return (named + paths.indices).first { (try? file(at: $0)?.fingerprint()) == cursor.fingerprint }
  }
}
