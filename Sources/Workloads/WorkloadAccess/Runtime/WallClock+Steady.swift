internal import Glibc
package import Primitives

extension WallClock {
  /// A monotonic clock that counts from the machine's boot. It includes time in suspend, because tokens and leases
  /// expire during that time, too.
  package static let steady = WallClock {
    var time = timespec()
    clock_gettime(CLOCK_BOOTTIME, &time)
    return Timestamp(nanoseconds: Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec))
  }

  /// How long to wait for a time, but a minute at most: waits don't count the time for which the machine sleeps.
  package func timeout(until time: Timestamp) -> TimeSpan { min(max(.zero, time - now()), .seconds(60)) }
}
