internal import Primitives
internal import Tokens

/// Decides which time a node trusts. A state machine without a clock or threads.
///
/// The trusted time follows the time that the voters agree on. Clocks that are earlier than it do not count, and an
/// agreed time that is more than a day later counts only after ten minutes. Meanwhile, it advances with the uptime.
struct ClockRule: Sendable {
  struct Reading: Sendable {
    var system: Timestamp
    /// Of a clock that nobody can set.
    var uptime: TimeSpan
    /// The clocks of the other voters that are in contact. Nil if there are no other voters.
    var peers: [Timestamp]?
  }

  enum Condition: String, Sendable {
    case correct
    /// The clock is earlier than the trusted time.
    case behind
    /// The clock is later than the trusted time, and no other voter is in contact, or their clocks are being compared.
    case unconfirmed
    /// The clock agrees with the others, but has jumped.
    case jumped
    /// The clock differs from the agreed time.
    case disagrees
  }

  /// Smaller differences do not matter for tokens and leases.
  static let tolerance = TimeSpan.seconds(30)
  static let largestStep = TimeSpan.hours(24)
  static let jumpDelay = TimeSpan.minutes(10)
  static let storingInterval = TimeSpan.minutes(3)
  /// A new leader hears from all voters within this time. Before that, it may know only a minority.
  static let disagreementDelay = TimeSpan.seconds(2)
  /// A clock before 2025 was never set: computers without a hardware clock start in 1970 or 2000.
  static let earliestSetClock = Timestamp(seconds: 1_735_689_600)

  /// The trusted time at an uptime of zero.
  private(set) var origin: Timestamp
  /// The previous process ran for some time after it last stored the time. Until a clock counts, tokens that may have
  /// expired in that time are refused.
  private(set) var margin: TimeSpan
  private(set) var resets: Int64
  private(set) var condition = Condition.correct
  /// The time that the condition compares the clock with.
  private(set) var reference: Timestamp
  /// The agreed time that waits to be trusted, as its origin, and when the wait ends.
  private var jump: (origin: Timestamp, ends: Timestamp)?
  private var disagreesSince: Timestamp?

  /// Nil if there is no record and no voter to compare the clock with yet.
  init?(_ record: TimeRecord?, _ reading: Reading) {
    guard let time = record?.time ?? Self.agreed([reading.system] + (reading.peers ?? [])),
      record != nil || reading.peers?.isEmpty != true
    else { return nil }
    origin = time - Self.progress(reading.uptime)
    margin = TimeSpan(nanoseconds: (record?.margin.nanoseconds ?? 0) &+ Self.storingInterval.nanoseconds)
    resets = record?.resets ?? 0
    reference = time
    observe(reading)
  }

  /// How far the trusted time advances by itself. It is slower than a clock, so a clock that is behind catches up.
  static func progress(_ uptime: TimeSpan) -> TimeSpan { TimeSpan(nanoseconds: uptime.nanoseconds / 10 * 9) }

  func trusted(at uptime: TimeSpan) -> Timestamp { origin + Self.progress(uptime) }

  /// True if the node's own time must not decide about tokens, because its data or the other voters contradict it.
  var isUnverified: Bool { condition == .behind || disagreesSince != nil || jump != nil }

  /// The median if a majority agrees with it. Otherwise the earliest clock, because waiting loses nothing. Either is
  /// the clock of some node, so they never all disagree.
  private static func agreed(_ clocks: [Timestamp]) -> Timestamp? {
    guard let earliest = clocks.min() else { return nil }
    let middle = clocks.sorted()[(clocks.count - 1) / 2]
    return clocks.count(where: { !differ($0, middle, by: tolerance) }) > clocks.count / 2 ? middle : earliest
  }

  private static func differ(_ a: Timestamp, _ b: Timestamp, by limit: TimeSpan) -> Bool { max(a - b, b - a) > limit }

  mutating func observe(_ reading: Reading) {
    let earliest = trusted(at: reading.uptime) - Self.tolerance
    let own = reading.system >= earliest ? reading.system : nil
    // Each health check comes here, and a single node needs no list for it.
    let counted =
      if let peers = reading.peers { Self.agreed(([reading.system] + peers).filter { $0 >= earliest }) } else { own }
    if counted != nil { margin = .zero }
    let agreed = reading.peers?.isEmpty == true ? nil : counted
    if let agreed { follow(agreed, reading.uptime) } else { jump = nil }

    let trusted = trusted(at: reading.uptime)
    let now = Timestamp(nanoseconds: reading.uptime.nanoseconds)
    let disagrees = agreed.map { Self.differ(reading.system, $0, by: Self.tolerance) } ?? false
    disagreesSince = disagrees ? disagreesSince ?? now : nil
    reference = trusted
    if reading.system < trusted - Self.tolerance {
      condition = .behind
    } else if let agreed, let since = disagreesSince, now - since >= Self.disagreementDelay {
      condition = .disagrees
      reference = agreed
    } else if reading.system > trusted + Self.tolerance {
      condition = jump != nil && !disagrees ? .jumped : .unconfirmed
    } else {
      condition = .correct
    }
  }

  private mutating func follow(_ agreed: Timestamp, _ uptime: TimeSpan) {
    if agreed - trusted(at: uptime) > Self.largestStep {
      let now = Timestamp(nanoseconds: uptime.nanoseconds)
      if jump.map({ Self.differ($0.origin, agreed - uptime, by: Self.largestStep) }) ?? true {
        jump = (agreed - uptime, now + Self.jumpDelay)
      }
      if let jump, now < jump.ends { return }
    }
    jump = nil
    origin = max(origin, agreed - Self.progress(uptime))
  }

  // MARK: The stored time

  /// Takes over what a leader has stored.
  mutating func adopt(_ record: TimeRecord, at uptime: TimeSpan) {
    let stored = record.time - Self.progress(uptime)
    if record.resets > resets {
      origin = stored
      margin = .zero
      resets = record.resets
      jump = nil
    } else if record.resets == resets {
      origin = max(origin, stored)
    }
  }

  /// What a leader has to store now; nil if `stored` is good enough.
  func record(after stored: TimeRecord?, _ reading: Reading) -> TimeRecord? {
    let time = trusted(at: reading.uptime)
    let hasRunAhead = stored?.hasRunAhead == true || reading.system - time > TokenEntry.longestLead
    let next = TimeRecord(time: time, margin: margin, resets: resets, hasRunAhead: hasRunAhead)
    guard var stored, time - stored.time < Self.storingInterval else { return next }
    stored.time = time
    return stored == next ? nil : next
  }
}
