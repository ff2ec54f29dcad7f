internal import Primitives

/// Decides what is sent to the receiver next. Events keep their order, and each one that is given up becomes part of
/// a gap. A gap is never given up, but does not hold back events.
struct Outbox: Sendable {
  enum Outcome: Sendable, Equatable {
    case delivered
    /// Another attempt may succeed.
    case failed(String, retryAfter: TimeSpan? = nil)
    case refused(String)
  }

  /// When the next attempt may begin.
  private struct Retry {
    private var backoff: Backoff = Backoff(shortest: .seconds(1), longest: .minutes(1))
    private var next: Timestamp?

    mutating func failed(now: Timestamp, retryAfter: TimeSpan?) {
      next = now + max(backoff.next(), min(retryAfter ?? .zero, Outbox.longestPause))
    }

    /// A time far ahead means that the clock was set back.
    func allows(_ now: Timestamp) -> Bool { next.map { $0 <= now || $0 - now > Outbox.longestPause } ?? true }
  }

  static let capacity = 10_000
  private static let longestPause = TimeSpan.minutes(10)

  private let retryTimeout: TimeSpan
  private let random: RandomSource
  private var events: ArraySlice<(notice: Notice, arrived: Timestamp)> = []
  private var eventRetry = Retry()
  /// It keeps its ID and content between attempts. Later gaps wait in `nextGap`.
  private var gapNotice: Notice?
  private var nextGap: Gap?
  private var gapRetry = Retry()

  /// - Parameter retryTimeout: how long after its arrival an event is still tried again.
  init(retryTimeout: TimeSpan, random: RandomSource) {
    self.retryTimeout = retryTimeout
    self.random = random
  }

  var waitingEvents: Int { events.count }

  mutating func add(_ notice: Notice, now: Timestamp) {
    guard events.count < Self.capacity else {
      return add(Gap(from: now, until: now, reasons: ["too many events waited for the receiver"], lost: 1))
    }
    events.append((notice, now))
  }

  mutating func add(_ gap: Gap) { nextGap = nextGap?.merged(with: gap) ?? gap }

  /// What to send now. Call `finish` with it.
  mutating func next(now: Timestamp) -> Notice? {
    if gapNotice == nil, let gap = nextGap, gapRetry.allows(now) {
      gapNotice = Notice(gap, id: random.uuid())
      nextGap = nil
    }
    if let gapNotice, gapRetry.allows(now) { return gapNotice }
    if let event = events.first, eventRetry.allows(now) { return event.notice }
    return nil
  }

  mutating func finish(_ notice: Notice, _ outcome: Outcome, now: Timestamp) {
    if notice == gapNotice { finishGap(outcome, now) } else { finishEvent(outcome, now) }
  }

  private mutating func finishGap(_ outcome: Outcome, _ now: Timestamp) {
    switch outcome {
    case .delivered:
      gapNotice = nil
      gapRetry = Retry()
    case .failed(_, let retryAfter): gapRetry.failed(now: now, retryAfter: retryAfter)
    case .refused: gapRetry.failed(now: now, retryAfter: nil)
    }
  }

  private mutating func finishEvent(_ outcome: Outcome, _ now: Timestamp) {
    switch outcome {
    case .delivered:
      _ = events.popFirst()
      eventRetry = Retry()
    case .refused(let reason): giveUpFirst(reason)
    case .failed(let reason, let retryAfter):
      eventRetry.failed(now: now, retryAfter: retryAfter)
      while let first = events.first, now - first.arrived >= retryTimeout { giveUpFirst(reason) }
    }
  }

  private mutating func giveUpFirst(_ reason: String) {
    guard let event = events.popFirst() else { return }
    add(Gap(from: event.arrived, until: event.arrived, reasons: [reason], lost: 1))
  }
}
