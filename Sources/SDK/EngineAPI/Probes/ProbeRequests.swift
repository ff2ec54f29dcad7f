package import HTTPClientAPI
internal import Primitives
internal import Synchronization

/// Takes a mount's requests for probes of its systems. See `ProbedEngine`.
package final class ProbeRequests: Sendable {
  /// The name of the system of a mount that has only one.
  package static let onlySystem: String = "config"

  let schedule: Locked<ProbeSchedule> = Locked(ProbeSchedule())
  /// False for an engine without probes.
  let isServed: Atomic<Bool> = Atomic(false)
  /// While a check runs, a good HTTP response may be its own, and so proves nothing about a client's request.
  let runningChecks: Atomic<Int> = Atomic(0)
  private let requests: Atomic<UInt64> = Atomic(0)
  private let goodResponses: Atomic<UInt64> = Atomic(0)
  private let clock: WallClock
  private let requestCheck: @Sendable (Timestamp) -> Void

  init(clock: WallClock, requestCheck: @escaping @Sendable (Timestamp) -> Void) {
    self.clock = clock
    self.requestCheck = requestCheck
  }

  /// Runs a request, and says whether it has reached another system by HTTP without any failure. A login with cached
  /// keys has not.
  func watchingHTTP<R>(_ body: () throws -> R) rethrows -> (result: R, hasReachedSystem: Bool) {
    let failures = requests.load(ordering: .relaxed)
    let responses = goodResponses.load(ordering: .relaxed)
    let result = try body()
    return (
      result, requests.load(ordering: .relaxed) == failures && goodResponses.load(ordering: .relaxed) != responses
    )
  }

  fileprivate func noteGoodResponse() {
    if runningChecks.load(ordering: .relaxed) == 0 { goodResponses.wrappingAdd(1, ordering: .relaxed) }
  }

  package func isFailing(_ system: String) -> Bool { schedule.withLock { $0.isFailing(system) } }

  /// Ends the failure of a system, because real work has succeeded there.
  package func noteSuccess(_ system: String = onlySystem) {
    let now = clock.now()
    if schedule.withLock({ $0.noteSuccess(system, now: now) }) { requestCheck(now) }
  }

  /// Asks for a probe, because real work has failed in a system: a login, a credential, a revocation or a rotation.
  package func noteFailure(_ system: String = onlySystem, isUrgent: Bool = false) {
    request(system, isUrgent: isUrgent)
  }

  /// Asks for a probe after a call of a system has failed.
  /// - Parameter isUrgent: true for failures that no client can cause at will, such as those of background work.
  package func request(_ system: String = onlySystem, isUrgent: Bool = false) {
    guard isServed.load(ordering: .relaxed) else { return }
    requests.wrappingAdd(1, ordering: .relaxed)
    reschedule { $0.request(system, isUrgent: isUrgent, now: $1) }
  }

  func reschedule(_ change: (inout ProbeSchedule, Timestamp) -> Void) {
    let now = clock.now()
    let (before, after): (Timestamp?, Timestamp?) = schedule.withLock { schedule in
      let before = schedule.next
      change(&schedule, now)
      return (before, schedule.next)
    }
    if let after, after != before { requestCheck(after) }
  }
}

/// The HTTP client of a mount. It asks for a probe whenever a request fails.
struct ProbingHTTPClient: HTTPClient {
  let http: any HTTPClient
  let probes: ProbeRequests

  func send(_ request: OutboundRequest) throws(HTTPClientError) -> OutboundResponse {
    try observed { () throws(HTTPClientError) in try http.send(request) }
  }

  func stream(
    _ request: OutboundRequest, receive: (ArraySlice<UInt8>) -> Bool
  ) throws(HTTPClientError) -> OutboundResponse {
    try observed { () throws(HTTPClientError) in try http.stream(request, receive: receive) }
  }

  private func observed(
    _ send: () throws(HTTPClientError) -> OutboundResponse
  ) throws(HTTPClientError) -> OutboundResponse {
    var hasFailed = true
    defer { if hasFailed { probes.request() } else { probes.noteGoodResponse() } }
    let response = try send()
    hasFailed = response.status >= 300
    return response
  }
}

extension HTTPClient {
  /// Asks the client's mount for a probe, because a response with a good status was not what it should be.
  package func noteUnusableResponse() { (self as? ProbingHTTPClient)?.probes.request() }
}
