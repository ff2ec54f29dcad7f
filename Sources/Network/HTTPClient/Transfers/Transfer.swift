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

    init(_ response: IncomingResponse) { self.response = response }

    mutating func wait(for latch: Latch) { waiting = latch }

    mutating func takeWaiting() -> Latch? {
      defer { waiting = nil }
      return waiting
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

  init(_ request: OutboundRequest, to url: TargetURL, _ handle: EasyHandle, isStream: Bool) {
    self.request = request
    self.url = url
    self.handle = handle
    deadlines = TransferDeadlines(request.limits, now: WallClock.monotonicNanoseconds())
    shared = Locked(Shared(IncomingResponse(maxBytes: request.limits.responseBytes, isStream: isStream)))
  }

  // MARK: The caller

  /// Waits until there is something of a streamed body, or the end.
  func next() -> Step {
    while true {
      let latch = Latch()
      let step = shared.withLock { shared -> Step? in
        if let piece = shared.response.takePiece() {
          defer { shared.isPaused = false }
          return .piece(piece, mustResume: shared.isPaused)
        }
        if shared.hasEnded { return .end(shared.failure.map { .failure($0) } ?? .success(shared.response.whole)) }
        shared.wait(for: latch)
        return nil
      }
      if let step { return step }
      latch.wait()
    }
  }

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
    deadlines.hasMoved(WallClock.monotonicNanoseconds())
    shared.withLock { $0.response.take(line: line) }
  }

  func receive(body bytes: UnsafeRawBufferPointer) -> IncomingResponse.Intake {
    deadlines.hasMoved(WallClock.monotonicNanoseconds())
    let (intake, latch) = shared.withLock { shared in
      let intake = shared.response.take(body: bytes)
      shared.isPaused = intake == .full
      return (intake, shared.response.hasPiece ? shared.takeWaiting() : nil)
    }
    deadlines.isPaused = intake == .full
    isTooLarge = intake == .tooLarge
    latch?.open()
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
    let latch = shared.withLock { shared in
      shared.hasEnded = true
      shared.failure = failure
      shared.failure?.mayHaveArrived = deadlines.isConnected
      return shared.takeWaiting()
    }
    latch?.open()
  }
}
