internal import AuditAPI
internal import CFileSpace
internal import Glibc
internal import Primitives

/// Disk space for the entries that operators need to solve a full volume: an empty file whose blocks are allocated. It
/// becomes the log when the volume is full. Other entries are refused until there is space for a new reserve.
final class LogReserve: Sendable {
  enum State: Equatable {
    case available
    /// The reserve is in use, or there was never enough space for it.
    case used(nextAttempt: Timestamp)
    /// The file system cannot allocate space in advance.
    case unsupported
  }

  private static let retryDelay = TimeSpan.seconds(1)

  /// Hidden, so that `audit.log*` does not match it.
  let path: String
  private let bytes: Int64
  private let clock: WallClock
  private let state: Locked<State>

  init(log: String, bytes: Int64, clock: WallClock) {
    let folder = LogFolder(log: log)
    path = folder.folder + "." + folder.name + ".reserve"
    self.bytes = bytes
    self.clock = clock
    state = Locked(Self.allocated(path, bytes, clock))
  }

  var current: State { state.withLock { $0 } }

  /// - Throws: if only the reserve is left.
  func checkSpace() throws(AuditDeviceError) {
    guard case .used(let nextAttempt) = current else { return }
    if clock.now() >= nextAttempt {
      let allocated = Self.allocated(path, bytes, clock)
      state.withLock { $0 = allocated }
      if case .used = allocated {} else { return }
    }
    throw AuditDeviceError("the volume is full: it has no space for the reserve of \(bytes) bytes")
  }

  /// Makes the reserve the log. The old log must have been renamed before.
  /// - Returns: false if the reserve is in use already, or cannot be used.
  func becomeLog(_ log: String) -> Bool {
    guard current == .available, rename(path, log) == 0 else { return false }
    state.withLock { $0 = .used(nextAttempt: clock.now() + Self.retryDelay) }
    return true
  }

  func remove() { unlink(path) }

  private static func allocated(_ path: String, _ bytes: Int64, _ clock: WallClock) -> State {
    let full = State.used(nextAttempt: clock.now() + retryDelay)
    let descriptor = open(path, O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0o600)
    guard descriptor >= 0 else { return errno == ENOSPC || errno == EDQUOT ? full : .unsupported }
    defer { close(descriptor) }
    switch coffer_reserve_space(descriptor, bytes) {
    case 0: return .available
    case ENOSPC, EDQUOT, EFBIG:
      // A part of the space may be allocated.
      unlink(path)
      return full
    default:
      unlink(path)
      return .unsupported
    }
  }
}
