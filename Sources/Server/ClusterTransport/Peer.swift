internal import Consensus
internal import HTTPClientAPI
internal import HTTPServer
internal import Primitives

/// The way to one member. While there is no connection, messages wait for a thread that opens one, so a member that
/// does not respond delays nobody else.
final class Peer: Sendable {
  private struct State {
    var newest: PeerConnection?
    var member: Member?
    var waiting: [[UInt8]] = []
    var waitingBytes: Int = 0
    /// When the newest message is no longer worth an attempt.
    var expiry: Deadline = .never
    var hasThread: Bool = false
    var isStopped: Bool = false

    var connection: PeerConnection? { newest?.isSilent == false ? newest : nil }

    mutating func takeWaiting() -> [[UInt8]] {
      defer {
        waiting = []
        waitingBytes = 0
      }
      return waiting
    }

    mutating func moveWaitingToConnection() {
      guard let connection else { return }
      for message in takeWaiting() { connection.enqueue(message) }
    }
  }

  private static let retryDelay: TimeSpan = .milliseconds(50)
  private static let threadIdleTime: TimeSpan = .seconds(5)

  private let own: NodeID
  private let dialer: PeerDialer
  private let settings: PeerNetwork.Settings
  private let events: PeerNetwork.Events
  private let state: ConditionLocked<State> = ConditionLocked(State())

  init(of own: NodeID, _ dialer: PeerDialer, _ settings: PeerNetwork.Settings, _ events: PeerNetwork.Events) {
    self.own = own
    self.dialer = dialer
    self.settings = settings
    self.events = events
  }

  var connection: PeerConnection? { state.withLock { $0.connection } }

  func enqueue(_ message: [UInt8], to member: Member) {
    if let connection { return connection.enqueue(message) }
    state.update { state in
      if let connection = state.connection { return connection.enqueue(message) }
      guard !state.isStopped, state.waitingBytes + message.count <= PeerConnection.queueLimit else { return }
      state.member = member
      state.waiting.append(message)
      state.waitingBytes += message.count
      state.expiry = Deadline(after: .seconds(1))
      guard !state.hasThread, let thread = BackgroundThread({ [self] in run() }) else { return }
      state.hasThread = true
      thread.detach()
    }
  }

  func stop() {
    state.update { $0.isStopped = true }
    state.withLock { $0.newest }?.close()
  }

  // MARK: Connections

  /// A node only dials while it has no working connection, so a new one replaces the old one. But if both nodes dial at
  /// once, they must keep the same one: that of the lower id.
  func adopt(_ socket: UpgradedConnection, with member: Member, opener: NodeID) {
    let new = PeerConnection(socket, with: member, opener: opener, timeout: settings.timeout)
    let unused: PeerConnection? = state.withLock { state in
      if state.isStopped { return new }
      let old: PeerConnection? = state.newest
      if let old, old.opener < opener, WallClock.elapsed(since: old.opened) < settings.timeout { return new }
      state.newest = new
      // If both nodes are candidates, the head start of one avoids a split vote.
      if opener == own { state.moveWaitingToConnection() }
      return old
    }
    unused?.close()
    if unused === new { return }
    let thread = BackgroundThread { [self] in
      new.flush()
      new.read(for: events)
      remove(new)
    }
    if let thread { thread.detach() } else { remove(new) }
  }

  private func remove(_ connection: PeerConnection) {
    state.withLock { if $0.newest === connection { $0.newest = nil } }
    connection.close()
  }

  // MARK: Without a connection

  private func run() {
    while let member = awaitMessages() {
      do throws(PeerDialer.Failure) { try deliver(to: member) } catch {
        if connection != nil { continue }
        events.reached(member, error.cause)
        if error.isGone { events.lost(member.id) }
        WallClock.sleep(Self.retryDelay)
        dropOldMessages()
      }
    }
  }

  /// Nil if the thread has to end.
  private func awaitMessages() -> Member? {
    _ = state.wait(atMost: Self.threadIdleTime) { $0.isStopped || !$0.waiting.isEmpty ? true : nil }
    return state.withLock { state in
      state.hasThread = !state.isStopped && !state.waiting.isEmpty
      return state.hasThread ? state.member : nil
    }
  }

  private func deliver(to member: Member) throws(PeerDialer.Failure) {
    if connection != nil {
      state.withLock { $0.moveWaitingToConnection() }
      connection?.flush()
    } else {
      adopt(try dialer.dial(member), with: member, opener: own)
      // In case the connection ends at once.
      WallClock.sleep(Self.retryDelay)
    }
  }

  /// The newest one stays, so that a candidate's request arrives as soon as a partition ends.
  private func dropOldMessages() {
    state.withLock { state in
      guard let last = state.takeWaiting().last, !state.expiry.hasPassed else { return }
      state.waiting = [last]
      state.waitingBytes = last.count
    }
  }
}
