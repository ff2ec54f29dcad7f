internal import CFileSpace
internal import Glibc
internal import Primitives

/// The space on the volume of the data folder. The file `reserve` holds some of it back, also against other programs.
/// Writes that add data end while the reserve is still whole. The log and the state get it in parts when they find no
/// other space, so that deletions can be stored.
final class DataVolume: Sendable {
  private struct Accounts {
    var space: VolumeSpace
    var measured: UInt64 = 0
    /// The part of the reserve that the file holds.
    var reserved = 0
    /// The bytes of admitted writes that are not committed yet.
    var admitted = 0
    var lastFull: UInt64?
  }

  private let folder: String
  private let accounts: Locked<Accounts>
  /// Stays open, because descriptors may be short when it is needed. Negative until the file can be created.
  private let reserve = FiberMutex<Int32>(-1)
  /// Tells the size of the changes that the state database does not contain yet.
  let pendingBytes = Locked<(@Sendable () -> Int)?>(nil)
  /// Small volumes get small log segments.
  let segmentBytes: Int
  private let reserveBytes: Int
  /// The log needs this for its next two segments.
  private var margin: Int { 2 * segmentBytes }

  private static let measurementAge: UInt64 = 10_000_000
  /// A volume at its limit alternates between full and nearly full, which should not end the warning each time.
  private static let warningTime: UInt64 = 10_000_000_000

  /// Nil if the file system does not tell its size.
  init?(folder: String) {
    guard let space = Self.space(of: folder) else { return nil }
    self.folder = folder
    accounts = Locked(Accounts(space: space))
    segmentBytes = min(16 << 20, max(64 << 10, space.size / 32 & ~0xFFFF))
    reserveBytes = 2 * segmentBytes
    refill()
  }

  deinit { reserve.withLock { if $0 >= 0 { close($0) } } }

  private static func space(of folder: String) -> VolumeSpace? {
    var status = statvfs()
    guard statvfs(folder, &status) == 0, status.f_blocks > 0 else { return nil }
    // Some file systems report an unlimited size.
    func bytes(_ blocks: some BinaryInteger) -> Int { Int(min(Double(blocks) * Double(status.f_frsize), 0x1p60)) }
    return VolumeSpace(size: bytes(status.f_blocks), free: bytes(status.f_bavail))
  }

  func measure() {
    guard let space = Self.space(of: folder) else { return }
    let now = WallClock.monotonicNanoseconds()
    accounts.withLock { accounts in
      accounts.space = space
      accounts.measured = now
      if room(accounts) < 0 { accounts.lastFull = now }
    }
  }

  /// The bytes that new data may take.
  private func room(_ accounts: Accounts) -> Int { accounts.space.free + accounts.reserved - reserveBytes - margin }

  var space: VolumeSpace { accounts.withLock { $0.space } }
  var isFull: Bool { accounts.withLock { room($0) < 0 } }

  var isLow: Bool {
    accounts.withLock { accounts in
      accounts.space.free < min(accounts.space.size / 5, 2 << 30)
        || accounts.lastFull.map { $0 + Self.warningTime > accounts.measured } == true
    }
  }

  /// Whether small changes may use the reserve. Its last quarter is only for deletions.
  var takesSmallChanges: Bool { accounts.withLock { $0.space.free + $0.reserved >= reserveBytes / 4 } }

  /// The size of the entries that the log keeps for followers. Above the size of the state, it is cheaper to send that.
  func trailingBytes(stateBytes: Int) -> Int {
    if isFull { return min(margin, max(stateBytes, segmentBytes / 2)) }
    return min(space.size / 8, 256 << 20, max(stateBytes, 8 << 20))
  }

  /// Whether the log may take more space. It only shrinks after the state has been written, so it must leave the space
  /// for that. This slows down a follower, which cannot refuse writes.
  func leavesSpaceForState(after bytes: Int) -> Bool {
    guard let pending = pendingBytes.withLock({ $0 })?(), pending > segmentBytes / 2 else { return true }
    measure()
    return accounts.withLock { $0.space.free + $0.reserved } - bytes >= pending * 3 / 2
  }

  // MARK: Writes that add data

  /// Call `finish` after the commit if this returns true.
  /// - Parameter pending: the size of the changes that the state database does not contain yet.
  func admit(_ bytes: Int, pending: Int) -> Bool {
    if accounts.withLock({ $0.measured }) + Self.measurementAge < WallClock.monotonicNanoseconds() { measure() }
    return accounts.withLock { accounts in
      // A value is in the log, and in pages of the state that are not completely filled.
      let left = room(accounts) - pending * 3 / 2 - accounts.admitted * 5 / 2
      guard left >= 0, bytes * 5 / 2 <= left + margin else { return false }
      accounts.admitted += bytes
      return true
    }
  }

  func finish(_ bytes: Int) { accounts.withLock { $0.admitted -= bytes } }

  // MARK: The reserve

  /// Gives a part of the reserve to the file system. False if nothing is left.
  func releaseReserve() -> Bool {
    reserve.withLock { descriptor in
      let reserved = accounts.withLock { $0.reserved }
      // btrfs ignores a truncation to the same length.
      guard reserved > 0, ftruncate(descriptor, 1) == 0 || errno == ENOSPC, ftruncate(descriptor, 0) == 0 else {
        return false
      }
      let kept = reserved - reserveBytes / 4
      if kept > 0 { _ = coffer_reserve_space(descriptor, Int64(kept)) }
      noteReserved(descriptor)
      return accounts.withLock { $0.reserved } < reserved
    }
  }

  /// Measures the volume, and takes the reserve again if there is space. The file's length is 0, so copies of the folder
  /// do not grow.
  func refill() {
    reserve.withLock { descriptor in
      if descriptor < 0 { descriptor = open(folder + "/reserve", O_RDWR | O_CREAT | O_CLOEXEC, 0o600) }
      noteReserved(descriptor)
      guard descriptor >= 0, accounts.withLock({ $0.reserved < reserveBytes && room($0) >= 0 }) else { return }
      _ = coffer_reserve_space(descriptor, Int64(reserveBytes))
      noteReserved(descriptor)
    }
  }

  private func noteReserved(_ descriptor: Int32) {
    var status = stat()
    let reserved = fstat(descriptor, &status) == 0 ? Int(status.st_blocks) * 512 : 0
    let space = Self.space(of: folder)
    // Both at once, because their sum decides whether the volume is full.
    accounts.withLock {
      $0.reserved = reserved
      $0.space = space ?? $0.space
    }
    measure()
  }
}

/// In bytes. The reserve does not count as free.
package struct VolumeSpace: Sendable, Equatable {
  package let size: Int
  package let free: Int
}
