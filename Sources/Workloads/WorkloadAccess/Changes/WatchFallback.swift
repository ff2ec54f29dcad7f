package import JSONText
package import Primitives

/// Decides when a client reads its secrets because their watch is down.
///
/// A proxy or a policy can keep a watch from starting while all other requests work. The client then asks the server
/// what it is, and polls if it is Coffer. Other servers have no watches, so the configured intervals apply. A server
/// that is sealed or away is not polled either: the watch begins when it is back.
package struct WatchFallback: Sendable {
  package enum Server: Sendable, Equatable {
    case coffer, other
    /// It responds, but it or a proxy hides its version.
    case unnamed
    case unavailable

    /// - Parameter status: of the failed request for `statusPath`; 0 without a response.
    package init(failure status: Int) { self = (400..<500).contains(status) ? .unnamed : .unavailable }

    /// - Parameter status: the response at `statusPath`.
    package init(status: JSONObject) {
      let version = status["version"]?.stringValue ?? ""
      if status["sealed"] == true {
        self = .unavailable
      } else {
        self = version.isEmpty ? .unnamed : version.contains("+coffer") ? .coffer : .other
      }
    }
  }

  package enum Action: Sendable, Equatable {
    case wait, poll, warnAndPoll
  }

  package static let statusPath: String = "sys/seal-status"
  package static let warning: String =
    "changes are not reported, so secrets are read once a minute: check that no proxy buffers or refuses "
    + "sys/events/subscribe, and that no policy denies it"

  /// Another server can be migrated to Coffer.
  private static let pauseForOtherServer: TimeSpan = .minutes(10)
  /// A watch that fails again within this time gets no further warning.
  private static let warningPause: TimeSpan = .minutes(10)

  private let interval: TimeSpan
  /// Longer than an election, after which watches begin again.
  private var grace: TimeSpan { min(.seconds(8), TimeSpan(nanoseconds: interval.nanoseconds / 2)) }
  /// The server must respond twice, so that a watch has had its try after an outage.
  private var confirmation: TimeSpan { min(.seconds(5), grace) }

  /// When to ask the server. Nil while the watch is open or the question is on its way.
  package private(set) var due: Timestamp?
  package private(set) var isPolling: Bool = false
  private var isDown: Bool = false
  private var hasResponded: Bool = false
  private var wasRefused: Bool = false
  private var hasWorked: Bool = false
  private var lastPoll: Timestamp?

  /// - Parameter interval: between two polls. The default leaves the reads ten seconds of the minute.
  package init(every interval: TimeSpan = .seconds(50)) { self.interval = interval }

  /// The watch is needed and not open.
  /// - Parameter end: how its last stream has ended, if it had one.
  package mutating func down(after end: WatchRetry.End? = nil, at now: Timestamp) {
    if let end { wasRefused = end != .interrupted }
    if isDown { return }
    isDown = true
    due = now + grace
  }

  package mutating func started() {
    stop()
    hasWorked = true
  }

  /// The watch is not needed.
  package mutating func stop() {
    isDown = false
    isPolling = false
    hasResponded = false
    due = nil
  }

  /// Whether to read `statusPath` now. Report `checked` then.
  package mutating func beginCheck(at now: Timestamp) -> Bool {
    guard let due, due <= now else { return false }
    self.due = nil
    return true
  }

  package mutating func checked(_ server: Server, at now: Timestamp) -> Action {
    guard isDown else { return .wait }
    if server == .unavailable {
      hasResponded = false
      due = now + grace
      return .wait
    }
    // A server without watches refuses them at once.
    if server == .other || (server == .unnamed && wasRefused && !hasWorked) {
      due = now + Self.pauseForOtherServer
      return .wait
    }
    due = now + (hasResponded ? interval : confirmation)
    defer { hasResponded = true }
    guard hasResponded else { return .wait }
    isPolling = true
    defer { lastPoll = now }
    return lastPoll.map { now - $0 < Self.warningPause } == true ? .poll : .warnAndPoll
  }
}
