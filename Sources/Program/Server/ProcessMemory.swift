internal import CSystem
internal import CommandFramework
internal import Glibc
internal import Primitives
internal import ServerLogging

/// Whether the server locks its memory, which keeps it out of swap space.
enum MemoryLocking: Sendable {
  case disabled
  /// Locks memory if the system allows it.
  case ifAllowed
  /// The server does not start if its memory cannot be locked.
  case required
}

/// Keeps secrets in memory from being written to disk, and returns unused memory to the system.
enum ProcessMemory {
  /// Returns freed memory to the system (malloc_trim(3)), for example after a burst of large values. Locked pages stay.
  static func trim() { if mallinfo2().fordblks > keptBytes { malloc_trim(0) } }

  /// Less free memory than this is kept for the next requests.
  private static let keptBytes = 8 << 20

  /// Keeps the allocator from hoarding memory (mallopt(3)). By default, each of many threads has an arena, which keeps
  /// the free memory of the largest burst that it has seen, and takes 64 MiB of a limited address space (`ulimit -v`).
  /// Call this before starting threads.
  /// - Parameter isTrimmed: whether the process calls `trim` regularly. It can then keep the memory of one large request
  ///   for the next, which would otherwise spend a third of its time on page faults.
  static func limitArenas(isTrimmed: Bool = false) {
    mallopt(Int32(M_ARENA_MAX), 2)
    mallopt(Int32(M_TRIM_THRESHOLD), Int32(isTrimmed ? keptBytes : 1 << 20))
    mallopt(Int32(M_MMAP_THRESHOLD), 4 << 20)
  }

  /// For a process with few requests, which should need little memory. Call this before starting threads.
  static func keepSmall() {
    mallopt(Int32(M_ARENA_MAX), 1)
    mallopt(Int32(M_TRIM_THRESHOLD), 64 << 10)
    mallopt(Int32(M_MMAP_THRESHOLD), 64 << 10)
  }

  /// Zeroes small heap blocks when they are freed, such as the copies of a key in a request. Call this before starting
  /// threads.
  static func zeroWhenFreed() { coffer_zero_freed_memory() }

  /// Prevents core dumps, and debuggers of the same user. Root can still attach a debugger.
  static func forbidDumps() {
    var none = rlimit(rlim_cur: 0, rlim_max: 0)
    setrlimit(__rlimit_resource_t(RLIMIT_CORE.rawValue), &none)
    coffer_forbid_dumps()
  }

  /// Locks each page when it is first used. If the amount of locked memory is limited, the process locks nothing:
  /// otherwise, any later allocation could fail.
  static func lock(_ mode: MemoryLocking, log: Logger) throws {
    if mode == .disabled { return }
    let mayLockAll = coffer_may_lock_all_memory() == 1
    if mayLockAll, coffer_lock_memory() == 0 {
      // Locked pages can be returned only as whole mappings (mallopt(3)). Large blocks get their own mappings, although
      // this is slower.
      mallopt(Int32(M_MMAP_THRESHOLD), 512 << 10)
      return
    }
    let reason = mayLockAll ? SystemError.text(errno) : "the amount that may be locked is limited"
    guard mode == .required else {
      log.warn(
        "memory is not locked: disable or encrypt swap space, or allow locking (LimitMEMLOCK=infinity)",
        [("reason", reason)])
      return
    }
    throw CommandFailure.local(
      "Memory cannot be locked (\(reason)): allow it (LimitMEMLOCK=infinity) or set disable_mlock = true")
  }
}
