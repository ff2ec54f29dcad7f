internal import Glibc
package import Primitives

/// How long a lease lasts, and how its holder renews it.
package struct LeaseTimes: Sendable {
  /// Other replicas take the lease when it has not changed for this time.
  package var duration = TimeSpan.seconds(15)
  /// The leader stops when it could not renew the lease for this time. Must be shorter than `duration`.
  package var deadline = TimeSpan.seconds(10)
  /// The pause between two attempts.
  package var retry = TimeSpan.seconds(2)

  package init() {}
}

extension WallClock {
  /// The time since the machine started, with the time for which it slept. Nobody can set it, so it measures leases.
  package static let uptime = WallClock {
    var time = timespec()
    clock_gettime(CLOCK_BOOTTIME, &time)
    return Timestamp(nanoseconds: Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec))
  }
}

extension Timestamp {
  /// With exactly six digits after the second, which leases require (`MicroTime`).
  var microTime: String {
    let whole = Timestamp(seconds: seconds).rfc3339
    let micros = String((nanoseconds &- seconds &* 1_000_000_000) / 1000)
    return whole.dropLast() + "." + String(repeating: "0", count: max(0, 6 - micros.utf8.count)) + micros + "Z"
  }
}
