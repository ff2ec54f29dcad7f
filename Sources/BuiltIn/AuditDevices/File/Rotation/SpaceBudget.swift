internal import Primitives

/// The space that a log may use with `max_space_percent`.
///
/// It is a share of what the log has and what is free, not of the volume's size. So the log gives way to other data on
/// the volume, and several logs cannot fill it together either.
struct SpaceBudget {
  /// The present file gets one part, and the rotated files get the others.
  private static let parts: Int64 = 4
  private static let minFileBytes: Int64 = 64 << 10

  private let bytes: Int64

  /// Nil if there is no limit, or the free space is unknown.
  init?(percent: Int64, log: AppendedFile, rotated: [RotationSeries.File]) {
    guard percent > 0, let free = log.knownFreeBytes else { return nil }
    let available = rotated.reduce(Double(free) + Double(log.status.bytes)) { $0 + Double($1.diskBytes) }
    bytes = Int64(min(available * Double(percent) / 100, 1e18))
  }

  /// The size at which a new file begins.
  var fileBytes: Int64 { max(bytes / Self.parts, Self.minFileBytes) }

  /// The oldest of these files, for which there is no room.
  func surplus(of rotated: [RotationSeries.File]) -> ArraySlice<RotationSeries.File> {
    var room = bytes - fileBytes
    var surplus = rotated[...]
    while let newest = surplus.last, newest.diskBytes <= room {
      room -= newest.diskBytes
      surplus.removeLast()
    }
    return surplus
  }
}
