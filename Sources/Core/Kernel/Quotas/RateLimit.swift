package import EngineAPI
internal import JSONText
package import Primitives

/// A quota for the rate of requests.
package struct RateLimit: ScopedRule {
  package enum Grouping: String, Choice {
    /// Each client address has its own counter.
    case address = "ip"
    /// All requests share one counter.
    case none
  }

  package var name: String
  /// The path as configured; empty for all requests.
  package var path: String
  package var namespace: NamespacePath = .root
  /// For example `secret/` or `auth/userpass/`; empty for all mounts.
  package var mount = ""
  /// The path below the mount. A trailing `*` matches any rest.
  package var suffix = ""
  package var role = ""
  /// The number of requests in each interval.
  package var rate: Double
  package var interval = TimeSpan.seconds(1)
  /// Clients that exceed the rate are blocked for this time.
  package var blockInterval = TimeSpan.zero
  package var isInheritable = false
  package var grouping = Grouping.address

  package init(name: String, path: String, rate: Double) {
    self.name = name
    self.path = path
    self.rate = rate
  }

  package init() { self.init(name: "", path: "", rate: 0) }

  package static let schema: RecordSchema<RateLimit> = RecordSchema("a rate limit", durations: .seconds) { quota in
    quota.scope(type: "rate-limit")
    quota.field(\.rate, "rate", "The maximum number of requests per interval.")
      .checked("'rate' is invalid") { $0 > 0 && $0.isFinite }.required("'rate' is invalid").essential()
    quota.field(\.interval, "interval", "The interval, in whole seconds.").adjusted { interval(seconds: $0.seconds) }
      .stored(encode: { $0.shown }, decode: { $0.int64Value.map(interval(seconds:)) }).essential()
    quota.field(\.blockInterval, "block_interval", "How long to block a client after it exceeded the rate.").essential()
    quota.field(
      \.grouping, "group_by", "`ip` counts the requests of each address separately, `none` counts all together."
    ).unknownChoice { "invalid grouping mode \"\($0)\"" }

    let secondaryRate: Field<Double> = .double("secondary_rate", "Must be 0: other groupings are not supported.")
    quota.rule(reading: [secondaryRate.description]) { _, call in
      if try call[secondaryRate] ?? 0 != 0 {
        throw EngineError.invalid("secondary rate is only valid when using entity-based grouping")
      }
    }
    quota.show(secondaryRate.name) { _ in 0 }
  }

  /// An interval of zero would allow every request. Older versions stored it for intervals below one second.
  private static func interval(seconds: Int64) -> TimeSpan { .seconds(max(1, seconds)) }

  // MARK: Counting

  /// The number of requests in each window. A rate below one results in one request in a longer window.
  var requestsPerWindow: UInt64 { rate < 1 ? 1 : UInt64(min(rate, 1e15)) }

  var window: UInt64 {
    let length = Double(max(1, interval.nanoseconds))
    return UInt64(rate < 1 ? min(length / max(rate, 1e-9), 1e18) : length)
  }

  /// The number of requests of one client in the current window. Times are monotonic nanoseconds.
  struct Count: Sendable, Equatable {
    var start: UInt64
    var used: UInt64 = 0
    var blockedUntil: UInt64 = 0
  }

  package struct Decision: Sendable, Equatable {
    package var isAllowed: Bool
    package var limit: UInt64
    package var remaining: UInt64
    /// Nanoseconds until the next request is allowed.
    package var wait: UInt64

    package init(isAllowed: Bool, limit: UInt64, remaining: UInt64, wait: UInt64) {
      self.isAllowed = isAllowed
      self.limit = limit
      self.remaining = remaining
      self.wait = wait
    }
  }

  func take(_ count: inout Count, now: UInt64) -> Decision {
    let limit = requestsPerWindow
    if now < count.blockedUntil {
      return Decision(isAllowed: false, limit: limit, remaining: 0, wait: count.blockedUntil - now)
    }
    let length = window
    let passed = now &- count.start
    if now >= count.start && passed >= length {
      count.start = now - passed % length
      count.used = 0
    }
    let wait = length - min(length, now &- count.start)
    if count.used < limit {
      count.used += 1
      return Decision(isAllowed: true, limit: limit, remaining: limit - count.used, wait: wait)
    }
    guard blockInterval > .zero else { return Decision(isAllowed: false, limit: limit, remaining: 0, wait: wait) }
    let block = UInt64(blockInterval.nanoseconds)
    count.blockedUntil = now &+ block
    return Decision(isAllowed: false, limit: limit, remaining: 0, wait: block)
  }

  /// True if the counter can be deleted without changing any decision.
  func isOver(_ count: Count, now: UInt64) -> Bool {
    now >= count.blockedUntil && now >= count.start && now - count.start >= window
  }
}
