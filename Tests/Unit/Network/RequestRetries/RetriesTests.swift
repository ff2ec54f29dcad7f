import HTTPClientAPI
import Primitives
import RequestRetries
import Testing

/// Sends 5, then 2, and then all 9 bytes of a file.
private struct BreakingClient: HTTPClient {
  let ends = Locked<[UInt8]>([5, 2, 9])

  func send(_ request: OutboundRequest) throws(HTTPClientError) -> OutboundResponse { OutboundResponse(status: 200) }

  func stream(
    _ request: OutboundRequest, receive: (ArraySlice<UInt8>) -> Bool
  ) throws(HTTPClientError) -> OutboundResponse {
    let bytes = Array(0..<ends.withLock { $0.removeFirst() })
    if receive(bytes.prefix(3)) { _ = receive(bytes.dropFirst(3)) }
    guard bytes.count == 9 else { throw HTTPClientError(.interrupted, "") }
    return try send(request)
  }
}

/// Takes each request, and breaks the connection before the response.
private struct SilentClient: HTTPClient {
  func send(_ request: OutboundRequest) throws(HTTPClientError) -> OutboundResponse {
    throw HTTPClientError(.interrupted, "")
  }

  func stream(
    _ request: OutboundRequest, receive: (ArraySlice<UInt8>) -> Bool
  ) throws(HTTPClientError) -> OutboundResponse { try send(request) }
}

@Suite struct RetriesTests {
  private let pauses = Locked<[TimeSpan]>([])
  private var retries: Retries {
    var retries = Retries.persistent
    retries.pause = { [pauses] time in pauses.withLock { $0.append(time) } }
    return retries
  }

  @Test(arguments: [(503, true, 5), (503, false, 1), (429, false, 5), (403, true, 1), (200, true, 1)])
  func onlySafeRequestsAreRepeated(status: Int, isIdempotent: Bool, attempts: Int) throws {
    let response = try retries.send(isIdempotent: isIdempotent) { OutboundResponse(status: status) }
    let pauses = pauses.withLock { $0 }
    #expect(response.status == status && pauses.count == attempts - 1 && pauses == pauses.sorted())
  }

  @Test(arguments: [(HTTPClientError.Kind.unreachable, 4), (.interrupted, 0), (.timeout, 0), (.tls, 0)])
  func aRequestThatMayHaveArrivedIsNotSentTwice(kind: HTTPClientError.Kind, repetitions: Int) {
    let error = HTTPClientError(kind, "")
    #expect(throws: error) { try retries.send(isIdempotent: false) { throw error } }
    #expect(pauses.withLock { $0.count } == repetitions)
  }

  @Test func aServerThatIsGoneMayHaveDoneIt() {
    #expect(Retries.Failure(HTTPClientError(.unreachable, "", mayHaveArrived: true)) == .unknown)
    #expect(Retries.Failure(HTTPClientError(.timeout, "", mayHaveArrived: false)) == .notBegun)
  }

  @Test(arguments: [(true, 4), (false, 0)]) func aWholeRequestFollowsTheSameRule(isIdempotent: Bool, repetitions: Int) {
    #expect(throws: HTTPClientError(.interrupted, "")) {
      var request = OutboundRequest("POST", "https://a")
      request.isIdempotent = isIdempotent
      return try retries.send(request, with: SilentClient())
    }
    #expect(pauses.withLock { $0.count } == repetitions)
  }

  @Test(arguments: [(-1, 4), (0, 0), (7, 7), (Int64.max, 10)] as [(Int64, Int)])
  func aSettingChangesTheNumberOfAttempts(setting: Int64, repetitions: Int) throws {
    _ = try retries.repeating(atMost: setting).send { OutboundResponse(status: 503) }
    #expect(pauses.withLock { $0.count == repetitions && $0.allSatisfy { $0 <= .seconds(20) } })
  }

  @Test(arguments: [("2", [.seconds(2), .seconds(2)]), ("4000000000", [])] as [(String, [TimeSpan])])
  func theServiceCanAskForAPause(header: String, expected: [TimeSpan]) throws {
    var brief = Retries.brief
    brief.pause = retries.pause
    _ = try brief.send { OutboundResponse(status: 429, headers: [("Retry-After", header)]) }
    #expect(pauses.withLock { $0 } == expected)
  }

  @Test(arguments: [(HTTPClientError.Kind.timeout, 0), (.interrupted, 4)])
  func aPolicyCanEndAtATimeout(kind: HTTPClientError.Kind, repetitions: Int) {
    let error = HTTPClientError(kind, "")
    #expect(throws: error) { try retries.endingAtTimeout.send { throw error } }
    #expect(pauses.withLock { $0.count } == repetitions)
  }

  @Test func aBrokenDownloadGivesEachByteOnce() throws {
    var received: [UInt8] = []
    let receive: (ArraySlice<UInt8>) -> Bool = { bytes in
      received += bytes
      return true
    }
    _ = try retries.stream(with: BreakingClient(), receive: receive) { OutboundRequest("GET", "") }
    #expect(received == Array(0..<9))
  }
}
