internal import CSystem

/// An event that happens once. `open` wakes all waiting threads with one system call (futex(2)), and they continue
/// without a lock. Waiting fibers do not block their carriers.
package final class Latch: @unchecked Sendable {
  // Unchecked because the C functions access the word only with atomic operations.
  private let word: UnsafeMutablePointer<UInt32>
  private let parked = Locked(Parked())

  private struct Parked {
    var fibers: [Fiber] = []
    var isOpen = false
  }

  package init() {
    word = .allocate(capacity: 1)
    word.initialize(to: 0)
  }

  deinit { word.deallocate() }

  /// Returns when the latch is open. Everything that was written before `open` is visible then.
  package func wait() {
    LockedSection.mustBeOutside()
    guard let fiber = Fiber.current else { return coffer_latch_wait(word) }
    let mustWait = parked.withLock { parked in
      if !parked.isOpen { parked.fibers.append(fiber) }
      return !parked.isOpen
    }
    if mustWait { fiber.park() }
  }

  package func open() {
    let fibers = parked.withLock { parked in
      parked.isOpen = true
      defer { parked.fibers = [] }
      return parked.fibers
    }
    coffer_latch_open(word)
    for fiber in fibers { fiber.resume() }
  }
}
