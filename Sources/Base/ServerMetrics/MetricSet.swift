internal import Glibc
package import Primitives
internal import Synchronization

/// The statistics of one interval, for the document of `sys/metrics`.
struct Aggregate {
  var count: UInt64 = 0
  var sum = 0.0
  var sumOfSquares = 0.0
  var minimum = 0.0
  var maximum = 0.0

  mutating func add(_ other: Aggregate) {
    if other.count == 0 { return }
    minimum = count == 0 ? other.minimum : min(minimum, other.minimum)
    maximum = count == 0 ? other.maximum : max(maximum, other.maximum)
    count &+= other.count
    sum += other.sum
    sumOfSquares += other.sumOfSquares
  }

  mutating func add(_ value: Double) {
    minimum = count == 0 ? value : min(minimum, value)
    maximum = count == 0 ? value : max(maximum, value)
    count &+= 1
    sum += value
    sumOfSquares += value * value
  }

  var mean: Double { count == 0 ? 0 : sum / Double(count) }

  /// The standard deviation of the sample.
  var deviation: Double {
    guard count > 1 else { return 0 }
    let n = Double(count)
    return max(0, (sumOfSquares - sum * sum / n) / (n - 1)).squareRoot()
  }
}

/// The statistics of the current and of the previous interval. Intervals are numbered from the epoch.
struct Intervals {
  static let length = TimeSpan.seconds(10)

  private var number: Int64 = 0
  private var current = Aggregate()
  private var finished = Aggregate()

  static func number(at time: Timestamp) -> Int64 { time.nanoseconds / length.nanoseconds }

  mutating func add(_ value: Double, at time: Timestamp) {
    roll(to: Self.number(at: time))
    current.add(value)
  }

  mutating func aggregate(at time: Timestamp, finished usesFinished: Bool) -> Aggregate {
    roll(to: Self.number(at: time))
    return usesFinished ? finished : current
  }

  private mutating func roll(to number: Int64) {
    guard number != self.number else { return }
    finished = number == self.number &+ 1 ? current : Aggregate()
    current = Aggregate()
    self.number = number
  }
}

/// A value that only grows. Keep the object, because looking it up takes longer than counting.
package final class Counter: Sendable {
  private let clock: WallClock
  private let state = Striped { (total: 0.0, intervals: Intervals()) }

  init(clock: WallClock) { self.clock = clock }

  package func increment(by amount: Double = 1) { increment(by: amount, at: clock.now()) }

  /// - Parameter now: the present time, for callers that know it.
  package func increment(by amount: Double = 1, at now: Timestamp) {
    state.withCurrent { state in
      state.total += amount
      state.intervals.add(amount, at: now)
    }
  }

  /// Continues with a total that the system counts. Only for counters that nothing else changes.
  package func follow(_ systemTotal: Double) {
    let growth = systemTotal - total
    if growth > 0 { increment(by: growth) }
  }

  /// The total since the start of the server.
  package var total: Double {
    var sum = 0.0
    state.forEach { sum += $0.total }
    return sum
  }

  func aggregate(at time: Timestamp, finished: Bool) -> Aggregate {
    var sum = Aggregate()
    state.forEach { sum.add($0.intervals.aggregate(at: time, finished: finished)) }
    return sum
  }
}

/// A value that can go up and down.
package final class Gauge: Sendable {
  private let bits = Atomic<UInt64>(0)

  package func set(_ value: Double) { bits.store(value.bitPattern, ordering: .relaxed) }

  package func add(_ amount: Double) {
    var old = bits.load(ordering: .relaxed)
    while true {
      let new = (Double(bitPattern: old) + amount).bitPattern
      let (exchanged, current) = bits.compareExchange(expected: old, desired: new, ordering: .relaxed)
      if exchanged { return }
      old = current
    }
  }

  package var value: Double { Double(bitPattern: bits.load(ordering: .relaxed)) }
}

/// Durations in milliseconds, with quantiles of the last observations.
package final class Summary: Sendable {
  /// The number of observations for quantiles, for each carrier.
  package static let window = 512

  private struct State {
    var samples: [Double] = []
    var next = 0
    var count: UInt64 = 0
    var sum = 0.0
    var intervals = Intervals()
  }

  private let clock: WallClock
  private let state = Striped { State() }

  init(clock: WallClock) { self.clock = clock }

  package func observe(milliseconds: Double) { observe(milliseconds: milliseconds, at: clock.now()) }

  /// - Parameter now: the present time, for callers that know it.
  package func observe(milliseconds: Double, at now: Timestamp) {
    state.withCurrent { state in
      if state.samples.count < Self.window {
        state.samples.append(milliseconds)
      } else {
        state.samples[state.next] = milliseconds
        state.next = (state.next + 1) % Self.window
      }
      state.count &+= 1
      state.sum += milliseconds
      state.intervals.add(milliseconds, at: now)
    }
  }

  /// - Parameter start: a value of `WallClock.monotonicNanoseconds()`.
  package func observe(since start: UInt64) {
    observe(milliseconds: Double(WallClock.monotonicNanoseconds() &- start) / 1_000_000)
  }

  struct Reading {
    let count: UInt64
    let sum: Double
    let quantiles: [(quantile: String, value: Double)]
  }

  func reading() -> Reading {
    var samples = [Double]()
    var count = UInt64(0)
    var sum = 0.0
    state.forEach { state in
      samples += state.samples
      count &+= state.count
      sum += state.sum
    }
    let sorted = samples.sorted()
    let quantiles = [("0.5", 0.5), ("0.9", 0.9), ("0.99", 0.99)].map { text, quantile in
      // The smallest value that is not below this share of the observations.
      let rank = Int((quantile * Double(sorted.count)).rounded(.up))
      return (quantile: text, value: sorted.isEmpty ? Double.nan : sorted[max(0, rank - 1)])
    }
    return Reading(count: count, sum: sum, quantiles: quantiles)
  }

  func aggregate(at time: Timestamp, finished: Bool) -> Aggregate {
    var total = Aggregate()
    state.forEach { total.add($0.intervals.aggregate(at: time, finished: finished)) }
    return total
  }
}
