import Archive
import AuditAPI
import AuditChain
import Files
import FolderFixture
import Glibc
import Primitives
import Testing

@testable import FileAuditDevice

private final class Clock: Sendable {
  let time = Locked(WallClock.system.now())
  var clock: WallClock { WallClock { self.time.withLock { $0 } } }
  func advance(_ span: TimeSpan) { time.withLock { $0 = $0 + span } }
}

private func entry(_ number: Int) -> [UInt8] { Array("{\"n\":\(number),\"type\":\"request\"}\n".utf8) }

private func device(
  _ folder: TemporaryFolder, _ clock: Clock, chain: Bool = true, _ change: (inout AuditFileSettings) -> Void
) throws -> FileAuditDevice {
  var settings = AuditFileSettings()
  change(&settings)
  return try FileAuditDevice(
    options: ["file_path": folder.path + "/a.log", "chain": chain ? "true" : "false"], files: settings,
    clock: clock.clock)
}

private func rotated(_ folder: TemporaryFolder) -> [RotationSeries.File] {
  RotationSeries(log: folder.path + "/a.log").files
}

private func content(_ file: RotationSeries.File, _ folder: TemporaryFolder) throws -> String {
  let bytes = try Files.File.read(file.path, upTo: .max)
  if !file.isCompressed { return String(decoding: bytes, as: UTF8.self) }
  return String(decoding: try #require(Gzip.unpack(bytes, limit: 1 << 20)), as: UTF8.self)
}

private func retention(
  _ folder: TemporaryFolder, chained: Bool = true, _ change: (inout AuditFileSettings) -> Void
) -> LogRetention {
  var settings = AuditFileSettings()
  change(&settings)
  return LogRetention(series: RotationSeries(log: folder.path + "/a.log"), settings: settings, isChained: chained)
}

@Suite struct RotationTests {
  @Test func rotatesBySizeAndAge() throws {
    let folder = TemporaryFolder()
    let clock = Clock()
    let device = try device(folder, clock, chain: false) {
      $0.rotationBytes = 60
      $0.rotationAge = .hours(24)
    }
    for number in 1...4 { try device.write(entry(number)) }
    #expect(rotated(folder).count == 1)
    #expect(folder.read("a.log") == String(decoding: entry(4), as: UTF8.self))
    clock.advance(.hours(25))
    try device.write(entry(5))
    #expect(rotated(folder).count == 2)
    #expect(folder.read("a.log") == String(decoding: entry(5), as: UTF8.self))
  }

  @Test func aBudgetKeepsTheNewestFilesThatFit() throws {
    let folder = TemporaryFolder()
    let log = try AppendedFile(path: folder.path + "/a.log", mode: 0o600, isReadable: false, warn: { _ in })
    let now = WallClock.system.now()
    // They are so large that the free space of the volume does not matter.
    let files = (1...10).map {
      RotationSeries.File(path: "\($0)", rotated: now, isCompressed: true, changed: now, diskBytes: 1 << 56)
    }
    let budget = try #require(SpaceBudget(percent: 50, log: log, rotated: files))
    #expect(budget.surplus(of: files).map(\.path) == (1...7).map(String.init))
    #expect(SpaceBudget(percent: 0, log: log, rotated: files) == nil)
  }

  @Test func aFailedRotationKeepsTheOldFile() throws {
    let folder = TemporaryFolder()
    let clock = Clock()
    let device = try device(folder, clock, chain: false) { $0.rotationBytes = 10 }
    try device.write(entry(1))
    // The log cannot be created again, because a folder has its name.
    #expect(rename(folder.path + "/a.log", folder.path + "/moved") == 0)
    #expect(mkdir(folder.path + "/a.log", 0o500) == 0)
    defer { rmdir(folder.path + "/a.log") }
    try device.write(entry(2))
    try device.write(entry(3))
    let all = folder.read("moved") ?? ""
    #expect(all.contains("\"n\":2") && all.contains("\"n\":3"))
  }

  @Test func namesAreUniqueAndStrict() throws {
    let folder = TemporaryFolder()
    let series = RotationSeries(log: folder.path + "/a.log")
    let now = try #require(Timestamp(rfc3339: "2026-12-24T05:35:47Z"))
    let first = series.newPath(at: now)
    #expect(first == folder.path + "/a.log-20261224T053547Z")
    close(open(first, O_CREAT | O_WRONLY, 0o600))
    #expect(series.newPath(at: now) == folder.path + "/a.log-20261224T053548Z")
    #expect(RotationSeries.time("-20261224T053547Z") == now)
    for other in [
      "-20261224", ".1", "-20261224T053547z", "-20261324T053547Z", "+20261224T053547Z", "", "-2026122ßT0535Z",
    ] { #expect(RotationSeries.time(other) == nil, "\(other)") }
  }

  @Test func compressesAllButTheNewestFile() throws {
    let folder = TemporaryFolder()
    let clock = Clock()
    let device = try device(folder, clock) { $0.rotationBytes = 1 }
    for number in 1...4 { try device.write(entry(number)) }
    let retention = retention(folder) { $0.compresses = true }
    #expect(retention.run(now: clock.clock.now()).isEmpty)
    let files = rotated(folder)
    #expect(files.map(\.isCompressed) == [true, true, false])
    #expect(try files.map { try content($0, folder).contains("\"chain\"") } == [true, true, true])
    #expect(LastChainedEntry.of(files[1].path, isCompressed: true)?.sequence == 2)
    var status = stat()
    #expect(stat(files[0].path, &status) == 0 && status.st_mode & 0o777 == 0o600)
  }

  /// The remaining files still form an intact log.
  @Test(arguments: [false, true]) func deletesOnlyOldFiles(compressed: Bool) throws {
    let folder = TemporaryFolder()
    let clock = Clock()
    let device = try device(folder, clock) { $0.rotationBytes = 1 }
    for number in 1...3 { try device.write(entry(number)) }
    close(open(folder.path + "/a.log.1", O_CREAT | O_WRONLY, 0o600))
    let retention = retention(folder) {
      $0.compresses = compressed
      $0.deletionAge = .hours(48)
    }
    clock.advance(.hours(47))
    #expect(retention.run(now: clock.clock.now()).isEmpty)
    clock.advance(.hours(2))
    try device.write(entry(4))
    #expect(retention.run(now: clock.clock.now()).count == 2)
    #expect(rotated(folder).count == 1)
    #expect(folder.read("a.log.1") == "")

    let deleted = try #require(DeletedEntries(Array((folder.read("a.log.deleted") ?? "").utf8)))
    #expect(deleted.last.sequence == 2)
    func findings(_ deleted: [DeletedEntries]) throws -> [ChainVerifier.Kind] {
      var verifier = ChainVerifier(key: .plain, deleted: deleted)
      for text in [try content(rotated(folder)[0], folder), folder.read("a.log") ?? ""] {
        for line in text.split(separator: "\n") { verifier.read(Array(line.utf8)[...]) }
        verifier.nextFile()
      }
      verifier.finish()
      return verifier.take().map(\.kind)
    }
    #expect(try findings([deleted]) == [])
    #expect(try findings([]) == [.missing])
    let other = AuditChainHead(id: deleted.last.id, sequence: 1, hash: deleted.last.hash)
    #expect(try findings([DeletedEntries(last: other)]) == [.missing])
  }

  @Test func forecastsAFullVolume() {
    let now = Timestamp(seconds: 10_000_000)
    func forecast(free: Int64, days: Int64, deletion: TimeSpan?) -> SpaceForecast? {
      SpaceForecast(
        freeBytes: free, logBytes: 1000, logStart: now + .hours(-24 * days), rotated: [], deletionAge: deletion,
        now: now)
    }
    #expect(forecast(free: 5000, days: 0, deletion: nil) == nil)
    #expect(forecast(free: 5000, days: 1, deletion: nil)?.timeUntilFull == .hours(120))
    #expect(forecast(free: 5000, days: 1, deletion: nil)?.needsAttention == true)
    #expect(forecast(free: 31_000, days: 1, deletion: nil)?.needsAttention == false)
    #expect(forecast(free: 8000, days: 1, deletion: .hours(24 * 30))?.needsAttention == true)
    #expect(forecast(free: 40_000, days: 1, deletion: .hours(24 * 30))?.needsAttention == false)
  }

  @Test func aFullVolumeLeavesTheReserve() throws {
    let folder = TemporaryFolder()
    let clock = Clock()
    let device = try device(folder, clock) { $0.reserveBytes = 1 << 20 }
    try device.write(entry(1))
    try device.writeToReserve(entry(2))
    // Only the reserve is left, so there is no space for other entries.
    #expect(throws: AuditDeviceError.self) { try device.write(entry(3)) }
    try device.writeToReserve(entry(4))
    #expect(rotated(folder).count == 1)
    #expect(folder.read("a.log")?.split(separator: "\n").count == 2)
    clock.advance(.seconds(2))
    try device.write(entry(5))
    #expect(device.chainHead?.sequence == 4)
    device.removeReserve()
    #expect(access(folder.path + "/.a.log.reserve", F_OK) != 0)
  }

  @Test func maintenanceReportsTheVolume() throws {
    let folder = TemporaryFolder()
    let device = try device(folder, Clock()) { $0.rotationBytes = 1 }
    #expect(try #require(device.maintain()).freeBytes > 0)
    let discard = try FileAuditDevice(options: ["file_path": "discard"])
    #expect(discard.maintain() == nil)
  }
}
