/// The source of time for timeouts. Tests pass one that they control.
package struct MonotonicClock: Sendable {
  /// Nil for the system's clock, which each request reads several times and which needs no indirect call.
  private let read: (@Sendable () -> UInt64)?

  package static var system: MonotonicClock { MonotonicClock() }

  private init() { read = nil }

  package init(now: @escaping @Sendable () -> UInt64) { read = now }

  /// Nanoseconds since an arbitrary start.
  package func now() -> UInt64 { read?() ?? WallClock.monotonicNanoseconds() }
}
