internal import Consensus
internal import HTTPServer
internal import Primitives

/// Carries frames to and from one member. The thread that reads a frame also processes it and sends the response.
final class PeerConnection: Sendable {
  private final class Call: Sendable {
    let end: Deadline
    let done: Latch = Latch()
    let reply: Locked<[UInt8]?> = Locked(nil)

    init(until end: Deadline) { self.end = end }
  }

  private struct Calls {
    var waiting: [UInt64: Call] = [:]
    var count: UInt64 = 0
    var hasEnded: Bool = false
  }

  /// If more is waiting, the member does not keep up. It asks again for what it lacks.
  static let queueLimit: Int = Envelope.largestSize
  private static let keepAliveInterval: TimeSpan = .milliseconds(300)
  private static let timeoutsUntilClose: Int64 = 3

  /// The node that has opened the connection.
  let opener: NodeID
  let opened: UInt64 = WallClock.monotonicNanoseconds()
  private let socket: UpgradedConnection
  private let member: Member
  private let timeout: TimeSpan
  private let calls: Locked<Calls> = Locked(Calls())
  private let silent: Locked<Bool> = Locked(false)

  init(_ socket: UpgradedConnection, with member: Member, opener: NodeID, timeout: TimeSpan) {
    self.socket = socket
    self.member = member
    self.opener = opener
    self.timeout = timeout
  }

  /// After an interruption, TCP waits for seconds before it sends again, so messages need a new connection then. This
  /// one stays open for a while, because a leader that has only stood still must be heard at once.
  var isSilent: Bool { silent.withLock { $0 } }

  func enqueue(_ frame: [UInt8]) { socket.enqueue(frame, limit: Self.queueLimit) }

  func flush() { socket.flush() }

  func close() {
    socket.disconnect()
    calls.withLock { $0.hasEnded = true }
    abandonCalls { _ in true }
  }

  // MARK: Calls

  /// Nil if no reply comes in time.
  func call(_ body: [UInt8]) -> [UInt8]? {
    let call = Call(until: Deadline(after: timeout))
    let number: UInt64? = calls.withLock { calls in
      if calls.hasEnded { return nil }
      calls.count += 1
      calls.waiting[calls.count] = call
      return calls.count
    }
    guard let number else { return nil }
    enqueue(Frame.call(number: number, body: body).encoded)
    // The requests that are ready now share one write.
    Fiber.yield()
    flush()
    call.done.wait()
    return call.reply.withLock { $0 }
  }

  private func finishCall(_ number: UInt64, reply: [UInt8]?) {
    guard let call = calls.withLock({ $0.waiting.removeValue(forKey: number) }) else { return }
    call.reply.withLock { $0 = reply }
    call.done.open()
  }

  private func abandonCalls(where condition: (Call) -> Bool) {
    for (number, call) in calls.withLock({ $0.waiting }) where condition(call) { finishCall(number, reply: nil) }
  }

  // MARK: The thread

  /// Returns when the connection has broken or stays silent, or when the other node is no longer a member.
  func read(for events: PeerNetwork.Events) {
    var reader = FrameReader()
    var lastInput = opened
    var upkeep = Deadline(after: .zero)
    while true {
      // Measured before the read, which finds what has arrived while this process stood still.
      let silence = WallClock.elapsed(since: lastInput).nanoseconds
      let remaining = isSilent ? timeout : TimeSpan(nanoseconds: timeout.nanoseconds - silence)
      guard let count = socket.receive(waitingAtMost: min(remaining, keepAlive()), { reader.add($0) }),
        count > 0 || silence / Self.timeoutsUntilClose < timeout.nanoseconds, let frames = reader.takeFrames(),
        events.members().contains(where: { $0.id == member.id && $0.certificate == member.certificate })
      else { return }
      silent.withLock { $0 = count == 0 && silence >= timeout.nanoseconds }
      process(frames, events)
      if count > 0 { lastInput = WallClock.monotonicNanoseconds() }
      guard upkeep.hasPassed else { continue }
      abandonCalls { $0.end.hasPassed }
      guard count > 0 else { continue }
      upkeep = Deadline(after: Self.keepAliveInterval)
      events.reached(member, nil)
    }
  }

  /// - Returns: when to call it again.
  private func keepAlive() -> TimeSpan {
    let left = Self.keepAliveInterval.nanoseconds - socket.idleTime.nanoseconds
    if left > 0 { return TimeSpan(nanoseconds: left) }
    enqueue(Frame.keepAlive.encoded)
    flush()
    return Self.keepAliveInterval
  }

  private func process(_ frames: [Frame], _ events: PeerNetwork.Events) {
    for frame in frames {
      switch frame {
      case .call(let number, let body): enqueue(Frame.reply(number: number, body: events.respond(body)).encoded)
      case .reply(let number, let body): finishCall(number, reply: body)
      case .message, .keepAlive: break
      }
    }
    let messages = frames.messages(of: member.id)
    if !messages.isEmpty { events.receive(messages) }
    flush()
  }
}
