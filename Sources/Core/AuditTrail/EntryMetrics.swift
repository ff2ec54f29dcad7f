internal import Primitives
internal import ServerMetrics

/// Durations and failures of entries, for one device or for all together.
final class EntryMetrics: Sendable {
  /// The kinds of entries in a write.
  struct Kinds: OptionSet {
    let rawValue: Int
    static let request = Kinds(rawValue: 1)
    static let response = Kinds(rawValue: 2)
    static let both: Kinds = [.request, .response]
  }

  private let requests: Summary
  private let responses: Summary
  private let requestFailures: Counter
  private let responseFailures: Counter

  init(requests: Summary, responses: Summary, requestFailures: Counter, responseFailures: Counter) {
    self.requests = requests
    self.responses = responses
    self.requestFailures = requestFailures
    self.responseFailures = responseFailures
  }

  /// If several entries are written together, each kind is counted.
  func record(_ kinds: Kinds, milliseconds: Double, at now: Timestamp, failed: Bool) {
    if kinds.contains(.request) {
      requests.observe(milliseconds: milliseconds, at: now)
      if failed { requestFailures.increment() }
    }
    if kinds.contains(.response) {
      responses.observe(milliseconds: milliseconds, at: now)
      if failed { responseFailures.increment() }
    }
  }
}
