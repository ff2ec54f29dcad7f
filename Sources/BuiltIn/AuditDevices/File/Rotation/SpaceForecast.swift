internal import Primitives

/// Estimates when the audit log fills its volume, from the space that its files use.
struct SpaceForecast {
  /// Shorter periods say nothing about a day.
  private static let minimumPeriod = TimeSpan.hours(1)
  /// Without a time for deletion, a warning appears this long before the volume is full.
  private static let warningTime = TimeSpan.hours(30 * 24)

  let timeUntilFull: TimeSpan
  /// The volume will be full before the oldest file may be deleted.
  let needsAttention: Bool

  /// - Parameters:
  ///   - logBytes: the size of the present file.
  ///   - logStart: when it began.
  init?(
    freeBytes: Int64, logBytes: Int64, logStart: Timestamp?, rotated: [RotationSeries.File], deletionAge: TimeSpan?,
    now: Timestamp
  ) {
    // The start of the oldest file is unknown, so its size does not count.
    guard let start = rotated.first?.rotated ?? logStart, now - start >= Self.minimumPeriod else { return nil }
    let bytes = rotated.dropFirst().reduce(Double(logBytes)) { $0 + Double($1.diskBytes) }
    guard bytes > 0 else { return nil }
    let seconds = Double(freeBytes) / bytes * Double((now - start).seconds)
    timeUntilFull = .seconds(Int64(min(seconds, 1e9)))
    let nextDeletion = deletionAge.map { age in (rotated.first?.rotated ?? now) + age - now }
    needsAttention = timeUntilFull < nextDeletion ?? Self.warningTime
  }
}
