internal import Primitives
internal import StorageAPI

/// The background work of a server's store: it watches the volume, reads the whole state again and again to find
/// damage, and returns the space of deleted values.
final class StoreUpkeep {
  private let store: RaftStore
  private let stopped: ConditionLocked<Bool>
  private var nextScan: UInt64
  private var nextRelease: UInt64 = 0
  /// Unused space that could not be returned last time.
  private var residue = 0
  private var flushes = 0
  private var wasFull = false

  private static let shortestInterval: UInt64 = 10_000_000_000
  /// A scan reads 256 KiB a second on average, so a gigabyte takes about an hour.
  private static let nanosecondsPerByte: UInt64 = 3815

  init(_ store: RaftStore, stopped: ConditionLocked<Bool>) {
    self.store = store
    self.stopped = stopped
    nextScan = WallClock.monotonicNanoseconds() + Self.shortestInterval
  }

  func run() {
    repeat {
      watch()
      if let disk = store.state.disk as? LMDBState, disk.damage == nil {
        // Damage is noted by the state. After other errors, the next attempt follows.
        try? scan(disk)
        try? releaseSpace(disk)
      }
      store.stopIfDamaged()
    } while !wait(.seconds(1))
  }

  private func wait(_ time: TimeSpan) -> Bool { stopped.wait(atMost: time) { $0 ? true : nil } ?? false }

  private func watch() {
    store.stopIfDeleted()
    store.volume?.refill()
    let isFull = store.isVolumeFull
    defer { wasFull = isFull }
    if isFull, !wasFull { store.report("error", "the data volume is full: this node only takes deletions") }
    if wasFull, !isFull { store.report("info", "the data volume has space again") }
  }

  /// Pauses after each megabyte, to leave the disk to requests.
  private func check(_ disk: LMDBState) throws(StoreError) -> StateFile.Contents? {
    var bytes = 0
    return try disk.check { [self] count in
      bytes += count
      guard bytes >= 1 << 20 else { return true }
      bytes = 0
      watch()
      return !wait(.milliseconds(disk.isChecked && !wasFull ? 10 : 0))
    }
  }

  private func scan(_ disk: LMDBState) throws(StoreError) {
    guard !disk.isChecked || WallClock.monotonicNanoseconds() >= nextScan else { return }
    _ = try check(disk)
    let pause = max(Self.shortestInterval, UInt64(disk.usage.live) * Self.nanosecondsPerByte)
    nextScan = WallClock.monotonicNanoseconds() + pause
  }

  private func releaseSpace(_ disk: LMDBState) throws(StoreError) {
    guard let volume = store.volume else { return }
    let usage = disk.usage
    let start = WallClock.monotonicNanoseconds()
    let before = flushes
    flushes = store.flushCount.withLock { $0 }
    residue = min(residue, max(0, usage.allocated - usage.live))
    let unused = usage.allocated - usage.live - residue
    // A store that is being written soon needs its free pages again.
    let isWorthwhile =
      store.isVolumeFull || volume.isLow
      ? unused > volume.segmentBytes / 8
      : unused > max(volume.segmentBytes / 2, usage.live / 4) && (flushes == before || unused > 256 << 20)
    guard isWorthwhile, start >= nextRelease else { return }
    defer { nextRelease = start + 5 * (WallClock.monotonicNanoseconds() - start) }
    guard let contents = try check(disk) else { return }
    try store.state.betweenSteps { () throws(StoreError) in
      guard store.state.disk as? LMDBState === disk, try disk.punchHoles(in: contents.freePages) else { return }
      // If a step came after the check, there may be more to return.
      let after = disk.usage
      if after.live == usage.live { residue = max(0, after.allocated - after.live) }
    }
    watch()
  }
}
