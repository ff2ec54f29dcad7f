internal import CCurl
internal import HTTPClientAPI
internal import Primitives

/// One request and its response: the loop's thread fills it, and the caller waits and empties it.
final class Transfer: @unchecked Sendable {
  // Unchecked because the loop's thread alone uses the handle and the deadlines from `TransferLoop.start` on, and the
  // rest is behind a lock.

  enum Step {
    case piece([UInt8], mustResume: Bool)
    case end(Result<OutboundResponse, HTTPClientError>)
  }

  private struct Shared {
    var response: IncomingResponse
    var hasEnded = false
    var failure: HTTPClientError?
    var isPaused = false
    /// Set while the caller waits.
    private var waiting: Latch?
    /// Tells a caller that does not wait that there is news.
    var observer: (@Sendable () -> Void)?

    init(_ response: IncomingResponse) { self.response = response }

    mutating func wait(for latch: Latch) { waiting = latch }

    /// Returns the function that wakes the caller, which must run without the lock.
    mutating func takeWaker() -> (@Sendable () -> Void)? {
      guard let latch = waiting.take() else { return observer }
      return { latch.open() }
    }

    mutating func takeStep() -> Step? {
      if let piece = response.takePiece() {
        defer { isPaused = false }
        return .piece(piece, mustResume: isPaused)
      }
      return hasEnded ? .end(failure.map { .failure($0) } ?? .success(response.whole)) : nil
    }
  }

  let handle: EasyHandle
  let url: TargetURL
  let request: OutboundRequest
  var deadlines: TransferDeadlines
  /// At the last look.
  private var sentBytes = 0
  private(set) var isTooLarge = false
  private(set) var hasRefusedRepetition: Bool = false
  private let shared: Locked<Shared>
  private let clock: MonotonicClock

  init(
    _ request: OutboundRequest, to url: TargetURL, _ handle: EasyHandle, streaming: IncomingResponse.Streaming,
    clock: MonotonicClock
  ) {
    self.request = request
    self.url = url
    self.handle = handle
    self.clock = clock
    deadlines = TransferDeadlines(request.limits, now: clock.now())
    shared = Locked(Shared(IncomingResponse(maxBytes: request.limits.responseBytes, streaming: streaming)))
  }

  // MARK: The caller

  /// Waits until there is something of a streamed body, or the end.
  func next() -> Step {
    while true {
      let latch = Latch()
      let step = shared.withLock { shared -> Step? in
        if let step = shared.takeStep() { return step }
        shared.wait(for: latch)
        return nil
      }
      if let step { return step }
      latch.wait()
    }
  }

  /// Waits for the head of a stream that opens early, or else for the end. Returns whether it is such a stream.
  func waitUntilOpen() -> Bool {
    while true {
      let latch = Latch()
      let isStream = shared.withLock { shared -> Bool? in
        if shared.response.opensEarly || shared.hasEnded { return shared.response.opensEarly }
        shared.wait(for: latch)
        return nil
      }
      if let isStream { return isStream }
      latch.wait()
    }
  }

  /// Like `next`, but returns nil instead of waiting.
  func poll() -> Step? { shared.withLock { $0.takeStep() } }

  /// Sets the function that tells when `poll` has news.
  func observe(_ observer: @escaping @Sendable () -> Void) { shared.withLock { $0.observer = observer } }

  var hasEnded: Bool { shared.withLock { $0.hasEnded } }

  /// Status and fields, for a caller that has enough of the body.
  var head: OutboundResponse {
    var response = shared.withLock { $0.response.whole }
    response.body = []
    return response
  }

  /// After a timeout: whether the lookup of the host took more than half of the time for connecting.
  var wasDelayedByLookup: Bool {
    if deadlines.isConnected { return false }
    let microseconds = coffer_curl_size(handle.pointer, CURLINFO_NAMELOOKUP_TIME_T)
    return microseconds == 0 || microseconds > request.limits.connect.nanoseconds / 2000
  }

  // MARK: The loop's thread

  var hasResponse: Bool { shared.withLock { $0.response.hasStarted } }

  /// Returns false if the request must not be sent. libcurl would repeat any request, whatever its method is.
  func beginSending() -> Bool {
    hasRefusedRepetition = deadlines.isConnected && !request.isIdempotent
    deadlines.isConnected = true
    return !hasRefusedRepetition
  }

  func receive(line: UnsafeRawBufferPointer) {
    deadlines.hasMoved(clock.now())
    let (opens, wake) = shared.withLock { shared in
      shared.response.take(line: line)
      return (shared.response.opensEarly, shared.response.opensEarly ? shared.takeWaker() : nil)
    }
    if opens { deadlines.removeTotal() }
    wake?()
  }

  func receive(body bytes: UnsafeRawBufferPointer) -> IncomingResponse.Intake {
    deadlines.hasMoved(clock.now())
    let (intake, wake) = shared.withLock { shared in
      let intake = shared.response.take(body: bytes)
      shared.isPaused = intake == .full
      return (intake, shared.response.hasPiece ? shared.takeWaker() : nil)
    }
    deadlines.isPaused = intake == .full
    isTooLarge = intake == .tooLarge
    wake?()
    return intake
  }

  /// Asks libcurl for the sent bytes, which it does not report.
  func lookAtProgress(_ now: UInt64) {
    let sent = coffer_curl_size(handle.pointer, CURLINFO_SIZE_UPLOAD_T)
    if sent != sentBytes { deadlines.hasMoved(now) }
    sentBytes = sent
  }

  /// - Parameter failure: nil where the response is complete.
  func end(_ failure: HTTPClientError?) {
    let wake = shared.withLock { shared in
      shared.hasEnded = true
      shared.failure = failure
      shared.failure?.mayHaveArrived = deadlines.isConnected
      return shared.takeWaker()
    }
    wake?()
  }
}
