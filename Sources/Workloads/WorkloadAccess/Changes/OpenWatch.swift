internal import JSONText
package import Primitives

/// The client's side of one event stream, in which a server reports changed paths and ended leases.
///
/// A server that supports watches also sends regular reports. They confirm which paths it covers, and their absence
/// reveals a dead connection. A server without watches sends plain KV events, which confirm nothing.
package final class OpenWatch: Sendable {
  package enum Notice: Sendable, Equatable {
    /// The stream of change events is open, so no later change is missed. Secrets that were read before may be
    /// outdated.
    case started
    /// The stream is down, and it is time to read the secrets instead. See `WatchFallback`.
    case poll
    /// The server has reported a change: reading the secrets at these paths may now give a different result.
    case changed(paths: [String])
    case leaseEnded(String)
    /// The server has reported all changes of these paths so far, and if `leases` is true, all ended leases of the
    /// token.
    case confirmed(paths: [String], leases: Bool)
  }

  private struct State {
    var line: [UInt8] = []
    var isStarted: Bool = false
    var isStopped: Bool = false
    /// When the server's last periodic report on the watched paths arrived. Nil if the server sends only plain KV
    /// events and no such reports.
    var lastReport: Timestamp?
    var confirmation: Notice = .confirmed(paths: [], leases: false)
  }

  /// The path of the subscription, below `/v1/`. The event type `kv*` matters only to servers that send plain events.
  package static let path: String = "sys/events/subscribe/kv*"
  /// How long a stream may be silent before it counts as broken. With plain events, the server sends an empty line
  /// every 20 seconds.
  package static let longestSilence: TimeSpan = .seconds(65)
  /// The most paths that one stream watches, because they all have to fit in the request's URL.
  package static let maxPaths: Int = 50
  private static let longestLine: Int = 1 << 20

  package let query: [(name: String, value: String)]
  private let namespace: String
  private let interval: TimeSpan
  private let clock: WallClock
  private let state: Locked<State> = Locked(State())

  /// Prepares a subscription to changes of the paths.
  /// - Parameters:
  ///   - namespace: the namespace of the subscription, such as `a/b/`. Paths are relative to it.
  ///   - interval: how often the server is asked to send a report.
  package init(paths: [String], namespace: String, every interval: TimeSpan, clock: WallClock) {
    query = [("json", "true"), ("watch", interval.goDescription)] + paths.map { ("path", $0) }
    self.namespace = namespace
    self.interval = interval
    self.clock = clock
  }

  package func stop() { state.withLock { $0.isStopped = true } }

  package var isStopped: Bool { state.withLock { $0.isStopped } }

  /// Whether the server's reports are overdue, which means a silently lost connection.
  package var isStalled: Bool {
    let since = clock.now() - interval - interval - .seconds(3)
    return state.withLock { $0.lastReport.map { $0 < since } == true }
  }

  package func receive(_ bytes: ArraySlice<UInt8>) -> [Notice] {
    let now = clock.now()
    return state.withLock { state in
      var notices: [Notice] = state.isStarted ? [] : [.started]
      state.isStarted = true
      for byte in bytes {
        if byte == UInt8(ascii: "\n") {
          if !state.line.isEmpty, let message = try? JSONParser.parse(state.line) {
            notices += read(message, &state, now: now)
          }
          state.line = []
        } else if state.line.count < Self.longestLine {
          state.line.append(byte)
        }
      }
      return notices
    }
  }

  private func read(_ message: JSONValue, _ state: inout State, now: Timestamp) -> [Notice] {
    guard let report = message["watch"] else { return changedPath(message).map { [.changed(paths: [$0])] } ?? [] }
    func texts(_ name: String) -> [String] { report[name]?.arrayValue?.compactMap(\.stringValue) ?? [] }
    state.lastReport = now
    if report["covered"] != nil {
      state.confirmation = .confirmed(paths: texts("covered"), leases: report["owns_leases"] == true)
    }
    var notices: [Notice] = texts("ended_leases").map { .leaseEnded($0) }
    if !texts("changed").isEmpty { notices.append(.changed(paths: texts("changed"))) }
    return notices + [state.confirmation]
  }

  private func changedPath(_ event: JSONValue) -> String? {
    guard let metadata = event["data"]?["event"]?["metadata"], metadata["modified"] == "true" else { return nil }
    let below = event["data"]?["namespace"]?.stringValue?.after(prefix: namespace).map { String($0) } ?? ""
    return (metadata["data_path"]?.stringValue ?? metadata["path"]?.stringValue).map { below + $0 }
  }
}
