internal import CLockedSection
internal import CSystem
internal import Glibc

/// Checks the rule that no fiber waits while it holds a `Locked` or the lock of a `ConditionLocked`.
///
/// Another fiber of the same carrier could request this lock. That would block the carrier's thread, and so also the
/// fiber that holds the lock: a deadlock.
package enum LockedSection {
  /// Every operation that may wait calls this first, even if it does not have to wait this time. A test with one client
  /// would not find the fault otherwise.
  ///
  /// If a lock is held, a debug build stops. A release build continues, because most such waits end, and reports the
  /// stack.
  @inline(__always)
  package static func mustBeOutside() {
    if coffer_locks_held() != 0 {
      assertionFailure("waits while it holds a lock")
      report()
    }
  }

  /// The stacks that waited while they held a lock, since the last call. Each stack is reported once. Each line is
  /// `program(+0xOFFSET)`, the format of addr2line(1).
  package static func takeReports() -> [String] {
    violations.withLock { violations in
      defer { violations.reports = [] }
      return violations.reports
    }
  }

  private struct Violations {
    var seenStacks: Set<[UInt]> = []
    var reports: [String] = []
  }

  private static let violations = Locked(Violations())
  private static let maxFrames = 24
  private static let maxStacks = 16

  @inline(never)
  static func report() {
    var frames = [UnsafeMutableRawPointer?](repeating: nil, count: maxFrames)
    let count = Int(backtrace(&frames, Int32(maxFrames)))
    let stack = frames.prefix(count).map { UInt(bitPattern: $0) }
    let isNew = violations.withLock { $0.seenStacks.count < maxStacks && $0.seenStacks.insert(stack).inserted }
    guard isNew, let lines = backtrace_symbols(&frames, Int32(count)) else { return }
    let text = (0..<count).compactMap { lines[$0].map { String(cString: $0) } }.joined(separator: "\n")
    free(lines)
    violations.withLock { $0.reports.append(text) }
  }
}
