import Primitives
import Testing

@testable import Backups
@testable import Kernel

@Suite struct RecentRetentionTests {
  private let start = Timestamp(seconds: 1_800_000_000)

  /// The ages in seconds of the files that are left after snapshots at these times, oldest first.
  private func left(
    after times: some Sequence<Int64>, _ retention: RecentRetention = RecentRetention(), bytes: Int = 1000,
    volume: Int? = nil
  ) -> [Int64] {
    var files: [RecentRetention.File] = []
    for time in times {
      files.append(.init(name: "\(time)", time: start + .seconds(time), bytes: bytes))
      let free = volume.map { $0 - files.count * bytes }
      let expired = StringSet(retention.expired(files, freeBytes: free, now: start + .seconds(time)))
      files.removeAll { expired.contains($0.name) }
    }
    return files.map { (files[files.count - 1].time - $0.time).seconds }
  }

  @Test func theLastHourStaysAndThenOneAnHourForTwoDays() {
    let ages = left(after: stride(from: 0, through: 3 * 86_400, by: 300))
    #expect(ages.suffix(13) == Array(stride(from: 3600, through: 0, by: -300)))
    #expect(zip(ages, ages.dropFirst()).allSatisfy { $0 - $1 <= 3600 })
    #expect((47 * 3600...49 * 3600).contains(ages[0]) && ages.count <= 13 + 49)
  }

  @Test func aStreamOfChangesThinsItselfAndNotTheHoursBeforeIt() {
    let hours: [Int64] = Array(stride(from: 0, to: 40 * 3600, by: 3600))
    let ages = left(after: hours + stride(from: 40 * 3600, through: 41 * 3600, by: 5))
    #expect(ages.count == 100 && ages.count { $0 > 3600 } == 40 && ages.suffix(3) == [10, 5, 0])
    #expect(zip(ages, ages.dropFirst()).allSatisfy { $0 > 3600 || $0 - $1 <= 180 })
  }

  @Test func theLastSnapshotBeforeAQuietWeekUndoesTheNextMistake() {
    let week: Int64 = 7 * 86_400
    #expect(left(after: [0, 5, week, week + 5, week + 10, week + 15]) == [week + 10, 15, 10, 5, 0])
  }

  @Test func bytesAndFreeSpaceLimitTheFilesButThreeAlwaysStay() {
    let times: [Int64] = Array(stride(from: 0, to: 300, by: 10))
    #expect(left(after: times, bytes: 100_000_000).count == 10)
    #expect(left(after: times, volume: 16_000).count == 8)
    #expect(left(after: times, bytes: 2_000_000_000) == [20, 10, 0])
    #expect(left(after: times, RecentRetention(maxFiles: 4)) == [290, 20, 10, 0])
  }
}
