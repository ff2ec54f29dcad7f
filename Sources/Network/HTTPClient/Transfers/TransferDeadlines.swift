internal import HTTPClientAPI
internal import Primitives

/// When a transfer has taken too long. A plain struct; times are monotonic nanoseconds.
struct TransferDeadlines {
  enum Expired {
    case connect, total, idle
  }

  private let connect: UInt64
  private var total: UInt64?
  private let idle: UInt64?
  private var lastByte: UInt64
  /// While the caller does not read, the server need not send.
  var isPaused = false
  /// From then on, the server may have the request.
  var isConnected = false

  /// Nothing is due before `now`.
  init(_ limits: OutboundLimits, now: UInt64) {
    func nanoseconds(_ span: TimeSpan) -> UInt64 { UInt64(max(0, span.nanoseconds)) }
    connect = now &+ nanoseconds(limits.connect)
    total = limits.total.map { now &+ nanoseconds($0) }
    idle = limits.idle.map(nanoseconds)
    lastByte = now
  }

  mutating func hasMoved(_ now: UInt64) { lastByte = now }

  /// The response is a stream, which may take any time.
  mutating func removeTotal() { total = nil }

  /// The earliest time at which something can be due.
  var next: UInt64 {
    var next = total ?? .max
    if !isConnected { next = min(next, connect) }
    if let idle, !isPaused { next = min(next, lastByte &+ idle) }
    return next
  }

  func expired(_ now: UInt64) -> Expired? {
    if let total, now >= total { return .total }
    if !isConnected && now >= connect { return .connect }
    if let idle, !isPaused, now >= lastByte &+ idle { return .idle }
    return nil
  }
}
