internal import Primitives

/// Why a stream of events ends.
package struct SubscriptionEnd: Sendable, Equatable {
  /// A close code of WebSocket (RFC 6455, section 7.4.1).
  package let code: UInt16
  package let reason: String

  package init(code: UInt16, reason: String) {
    self.code = code
    self.reason = reason
  }

  /// The time that the client asked for is over.
  package static let timeout = SubscriptionEnd(code: 1000, reason: "")
  package static let tooSlow = SubscriptionEnd(
    code: 1013, reason: "the client reads too slowly and has missed events; subscribe again")
  package static let notAllowed = SubscriptionEnd(code: 1008, reason: "the token may no longer read all named paths")
  package static let tokenInvalid = SubscriptionEnd(code: 1008, reason: "the token is no longer valid")
  package static let namespaceClosed: SubscriptionEnd = SubscriptionEnd(
    code: 1008, reason: "the namespace is locked or deleted")
  package static let sealed = SubscriptionEnd(code: 1001, reason: "the server was sealed")
  package static let failed = SubscriptionEnd(code: 1011, reason: "internal error")
}

/// The events that a client has not got yet.
struct EventQueue {
  enum Step {
    case events([Event])
    case nothing
    case end(SubscriptionEnd)
  }

  static let capacity = 1000
  /// How many events a client gets at a time.
  static let batch = 64

  private var events: [Event] = []
  private var end: SubscriptionEnd?
  /// The stream was woken and has not taken anything since.
  private var isAnnounced = false

  /// Returns whether to wake the stream. A client that reads too slowly misses events, so its stream ends.
  mutating func add(_ event: Event) -> Bool {
    if end != nil { return false }
    if events.count >= Self.capacity { return close(.tooSlow) }
    events.append(event)
    return announce()
  }

  /// Ends the stream. The first reason counts. Returns whether to wake the stream.
  mutating func close(_ end: SubscriptionEnd) -> Bool {
    if self.end != nil { return false }
    self.end = end
    events = []
    return announce()
  }

  /// Returns whether to wake the stream.
  mutating func announce() -> Bool {
    defer { isAnnounced = true }
    return !isAnnounced
  }

  mutating func take() -> Step {
    isAnnounced = false
    if let end { return .end(end) }
    if events.isEmpty { return .nothing }
    let next = Array(events.prefix(Self.batch))
    events.removeFirst(next.count)
    return .events(next)
  }
}
