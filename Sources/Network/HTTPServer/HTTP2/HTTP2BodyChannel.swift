internal import Primitives

/// A small buffer between the thread that produces a streamed response and the connection that sends it. The thread
/// waits for a slow client, the connection never waits for the thread.
final class HTTP2BodyChannel: HTTPBodyWriter, Sendable {
  enum ReadResult {
    case bytes(Int, isLast: Bool)
    case none
    case failed
  }

  private struct State {
    var bytes: [UInt8] = []
    var readOffset = 0
    var isFinished = false
    var hasFailed = false
    /// The client has disconnected or reset the stream.
    var isClosed = false
  }

  private let state = ConditionLocked(State())
  private let reactor: Reactor
  /// The maximum time until the client has read enough for the next write.
  private let timeout: TimeSpan
  private let token: UInt64
  private let session: HTTP2Session
  private let stream: Int32

  private static let capacity = 64 << 10

  init(reactor: Reactor, timeout: TimeSpan, token: UInt64, session: HTTP2Session, stream: Int32) {
    self.reactor = reactor
    self.timeout = timeout
    self.token = token
    self.session = session
    self.stream = stream
  }

  // MARK: For the producing thread

  func run(_ body: (any HTTPBodyWriter) throws -> Void) {
    do {
      try body(self)
      state.update { $0.isFinished = true }
    } catch {
      state.update { $0.hasFailed = true }
    }
    wakeConnection()
  }

  var isOpen: Bool { !state.withLock { $0.isClosed } && !reactor.isStopping }

  func write(_ bytes: [UInt8]) throws {
    if bytes.isEmpty { return }
    let isAccepted = state.wait(atMost: timeout > .zero ? timeout : nil) { state -> Bool? in
      if state.isClosed { return false }
      guard state.bytes.count - state.readOffset < Self.capacity else { return nil }
      state.bytes.append(contentsOf: bytes)
      return true
    }
    guard isAccepted == true else { throw HTTPStreamClosed() }
    wakeConnection()
  }

  private func wakeConnection() {
    session.deliver(.more(stream))
    reactor.jobs.push(.resume(token: token))
  }

  // MARK: For the connection's owner

  var hasBytes: Bool { state.withLock { $0.bytes.count > $0.readOffset } }

  func read(into buffer: UnsafeMutableRawBufferPointer) -> ReadResult {
    state.update { state in
      let count = min(buffer.count, state.bytes.count - state.readOffset)
      if count == 0 {
        if state.hasFailed { return .failed }
        return state.isFinished ? .bytes(0, isLast: true) : .none
      }
      state.bytes.withUnsafeBytes { bytes in
        buffer.copyMemory(from: UnsafeRawBufferPointer(rebasing: bytes[state.readOffset..<state.readOffset + count]))
      }
      state.readOffset += count
      if state.readOffset == state.bytes.count {
        state.bytes.removeAll(keepingCapacity: state.bytes.capacity <= 2 * Self.capacity)
        state.readOffset = 0
      }
      return .bytes(count, isLast: state.bytes.isEmpty && state.isFinished && !state.hasFailed)
    }
  }

  func close() { state.update { $0.isClosed = true } }
}
