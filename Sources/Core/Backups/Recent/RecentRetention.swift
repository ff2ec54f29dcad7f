internal import Kernel
internal import Primitives

/// Decides which snapshots of changes a schedule deletes: none of the last hour, and all but one an hour for two days.
///
/// A file ages from the moment when the next one was taken, because it has the current data until then. So the last
/// snapshot before a quiet week still undoes the first mistake after it.
struct RecentRetention: Sendable, Equatable {
  struct File: Sendable, Equatable {
    let name: String
    let time: Timestamp
    let bytes: Int
  }

  /// A restore that is listing the folder must still find the newest file when it gets to read it.
  static let minFiles: Int = 3
  private static let densePeriod: TimeSpan = .hours(1)
  private static let hourlyPeriod: TimeSpan = .hours(48)

  var maxFiles: Int = 100
  var maxBytes: Int = 1_000_000_000

  /// Returns the names of the files to delete.
  /// - Parameters:
  ///   - files: in the order in which they were taken.
  ///   - freeBytes: of their volume. The files leave at least as much space as they take.
  func expired(_ files: [File], freeBytes: Int?, now: Timestamp) -> [String] {
    var kept = files.indices.filter { index in
      guard index < files.count - Self.minFiles else { return true }
      let end = files[index + 1].time
      let spansFullHour = files[index].time.seconds / 3600 != end.seconds / 3600
      return now - end <= (spansFullHour ? Self.hourlyPeriod : Self.densePeriod)
    }.map { files[$0] }
    let room = freeBytes.map { $0 / 2 + Self.bytes(of: files) / 2 } ?? .max
    while kept.count > Self.minFiles, kept.count > maxFiles || Self.bytes(of: kept) > min(maxBytes, room) {
      // The file whose loss leaves the shortest gap is in the densest period. The oldest goes last.
      func gap(_ index: Int) -> TimeSpan { kept[index + 1].time - kept[index - 1].time }
      let densest = (1..<kept.count - Self.minFiles).min { gap($0) < gap($1) }
      kept.remove(at: densest ?? 0)
    }
    let names = StringSet(kept.map(\.name))
    return files.map(\.name).filter { !names.contains($0) }
  }

  private static func bytes(of files: [File]) -> Int { files.reduce(0) { $0 + $1.bytes } }
}
