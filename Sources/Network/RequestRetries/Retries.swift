package import HTTPClientAPI
package import Primitives

/// Repeats requests that failed with a transient error, with growing pauses.
package struct Retries: Sendable {
  /// For a request that a client waits for.
  package static let brief = Retries(attempts: 3, firstPause: .milliseconds(100), timeout: .seconds(3))
  /// For transfers of files, which would otherwise begin anew.
  package static let persistent = Retries(attempts: 5, firstPause: .milliseconds(250), timeout: .minutes(15))

  private var attempts: Int
  private let firstPause: TimeSpan
  /// No attempt begins later than this after the first one.
  private var timeout: TimeSpan
  private var repeatsTimeouts = true
  package var random = RandomSource.system
  package var pause: @Sendable (TimeSpan) -> Void = { WallClock.sleep($0) }

  private static let maxRepetitions: Int64 = 10
  private static let longestPause = TimeSpan.seconds(20)

  /// The policy for a setting such as `max_retries`. A negative number changes nothing.
  package func repeating(atMost repetitions: Int64) -> Retries {
    guard repetitions >= 0 else { return self }
    var changed = self
    changed.attempts = Int(min(repetitions, Self.maxRepetitions)) + 1
    if changed.attempts > attempts { changed.timeout = max(timeout, Self.longestPause) }
    return changed
  }

  /// The policy for logins. Many of them can wait for one silent server, and each occupies a thread.
  package var endingAtTimeout: Retries {
    var changed = self
    changed.repeatsTimeouts = false
    return changed
  }

  /// How an attempt failed.
  package enum Failure {
    /// The service has certainly done nothing.
    case notBegun
    /// The service may have done it.
    case unknown

    /// Nil if the same request would get the same response.
    package init?(status: Int) {
      guard [408, 429, 500, 502, 503, 504].contains(status) else { return nil }
      self = status == 429 ? .notBegun : .unknown
    }

    package init?(_ error: HTTPClientError) {
      guard [.unreachable, .timeout, .interrupted].contains(error.kind) else { return nil }
      self = error.mayHaveArrived ? .unknown : .notBegun
    }
  }

  /// Returns or throws what the last attempt did.
  /// - Parameter isIdempotent: false if the request must not take effect twice.
  package func send(
    isIdempotent: Bool = true, failure: (OutboundResponse) -> Failure? = { Failure(status: $0.status) },
    _ attempt: () throws -> OutboundResponse
  ) throws -> OutboundResponse {
    let end = Deadline(after: timeout)
    var backoff = Backoff(shortest: firstPause, longest: Self.longestPause, jitter: .upToHalfShorter)
    for _ in 1..<attempts {
      let result = Result { try attempt() }
      let failed: Failure? =
        switch result {
        case .success(let response): failure(response)
        case .failure(let error):
          (error as? HTTPClientError).flatMap { $0.kind == .timeout && !repeatsTimeouts ? nil : Failure($0) }
        }
      guard let failed, isIdempotent || failed == .notBegun else { return try result.get() }
      let requested = Self.requestedPause(try? result.get())
      guard requested < end.remaining else { return try result.get() }
      pause(max(requested, backoff.next(random: random)))
    }
    return try attempt()
  }

  /// The same for a request that is sent again as it is.
  package func send(
    _ request: OutboundRequest, with http: any HTTPClient,
    failure: (OutboundResponse) -> Failure? = { Failure(status: $0.status) }
  ) throws(HTTPClientError) -> OutboundResponse {
    do { return try send(isIdempotent: request.isIdempotent, failure: failure) { try http.send(request) } } catch {
      throw error as? HTTPClientError ?? HTTPClientError(.interrupted, "\(error)")
    }
  }

  private static func requestedPause(_ response: OutboundResponse?) -> TimeSpan {
    min(response?.retryAfter ?? .zero, longestPause)
  }

  /// The same for a download. `receive` gets each byte once, also if a connection breaks in the middle.
  package func stream(
    with http: any HTTPClient, failure: (OutboundResponse) -> Failure? = { Failure(status: $0.status) },
    receive: (ArraySlice<UInt8>) -> Bool, request: () throws -> OutboundRequest
  ) throws -> OutboundResponse {
    var delivered = 0
    return try send(failure: failure) {
      var position = 0
      return try http.stream(try request()) { bytes in
        let new = bytes.dropFirst(max(0, delivered - position))
        position += bytes.count
        delivered += new.count
        return new.isEmpty || receive(new)
      }
    }
  }
}
