internal import JSONText
package import Primitives

/// One stream in which a server reports about paths and leases. A server that knows no watches sends plain events.
package final class OpenWatch: Sendable {
  package enum Notice: Sendable, Equatable {
    /// Nothing is missed from now on. What was read before may be outdated.
    case started
    /// A read may have another result now.
    case changed(paths: [String])
    case leaseEnded(String)
    /// The server has reported all changes of these paths until now, and perhaps the ends of all leases of the token.
    case confirmed(paths: [String], leases: Bool)
  }

  private struct State {
    var line: [UInt8] = []
    var isStarted: Bool = false
    var isStopped: Bool = false
    /// Nil for plain events.
    var lastReport: Timestamp?
    var confirmation: Notice = .confirmed(paths: [], leases: false)
  }

  /// Below `/v1/`. The type counts only for plain events.
  package static let path: String = "sys/events/subscribe/kv*"
  /// With plain events, the server sends an empty line every 20 seconds.
  package static let longestSilence: TimeSpan = .seconds(65)
  /// They are in the URL.
  package static let maxPaths: Int = 50
  private static let longestLine: Int = 1 << 20

  package let query: [(name: String, value: String)]
  private let namespace: String
  private let interval: TimeSpan
  private let clock: WallClock
  private let state: Locked<State> = Locked(State())

  /// - Parameters:
  ///   - namespace: of the subscription, such as `a/b/`. Paths are relative to it.
  ///   - interval: of the server's reports.
  package init(paths: [String], namespace: String, every interval: TimeSpan, clock: WallClock) {
    query = [("json", "true"), ("watch", interval.goDescription)] + paths.map { ("path", $0) }
    self.namespace = namespace
    self.interval = interval
    self.clock = clock
  }

  package func stop() { state.withLock { $0.isStopped = true } }

  /// Whether it was stopped, or has lost its connection without an error.
  package var isOver: Bool {
    let since = clock.now() - interval - interval - .seconds(3)
    return state.withLock { $0.isStopped || $0.lastReport.map { $0 < since } == true }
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
