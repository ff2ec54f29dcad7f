package import EngineAPI
package import HTTPClientAPI
package import Primitives
internal import RequestRetries

/// Why a response is not the document that was asked for.
package struct DocumentProblem: Error {
  let reason: String
}

/// A document of another server that is fetched when a request needs it, and then cached.
///
/// Only one request fetches at a time. Those that wait for it use its result, so a server that never responds costs
/// each of them one time limit at most.
package final class RemoteDocument<Value: Sendable>: Sendable {
  package typealias Reader = @Sendable ([UInt8]) -> Result<Value, DocumentProblem>

  package struct Copy {
    package let value: Value?
    /// Counts the fetches, including failed ones.
    package let version: Int
  }

  private struct State {
    var value: Value?
    var failure: EngineError?
    var version = 0
    var schedule: FetchSchedule
    var waiting = 0
  }

  /// More requests would only wait longer, while they occupy capacity of the server.
  private static var maxWaiting: Int { 32 }

  package let location: RemoteLocation
  private let http: any HTTPClient
  private let read: Reader
  private let state: Locked<State>
  private let mutex = FiberMutex(())

  package init(_ location: RemoteLocation, http: any HTTPClient, now: Timestamp, read: @escaping Reader) {
    self.location = location
    self.http = http
    self.read = read
    state = Locked(State(schedule: FetchSchedule(now: now)))
  }

  /// The cached document, after it was replaced if it was too old. If that fails, the old one stays.
  package func cached(now: Timestamp) -> Copy {
    let (copy, isOld) = state.withLock { state in
      (Copy(value: state.value, version: state.version), state.schedule.takeReplacement(now: now))
    }
    guard isOld, let newer = try? newer(than: copy.version, now: now) else { return copy }
    return newer
  }

  /// The cached document, or a new one if there is none.
  package func current(now: Timestamp) throws -> Value {
    let copy = cached(now: now)
    if let value = copy.value { return value }
    guard let value = try newer(than: copy.version, now: now)?.value else { throw unavailable("too many attempts") }
    return value
  }

  /// Whether the document can be fetched now. The cached one stays as it is.
  package func probe(now: Timestamp) -> ProbeResult {
    do { _ = try RemoteDocument(location, http: http, now: now, read: read).fetch(now: now) } catch {
      return .fails("\(error)")
    }
    return .works
  }

  /// A document that was fetched after that version. Nil if no fetch is allowed now.
  package func newer(than version: Int, now: Timestamp) throws -> Copy? {
    // Logins with cached documents stay on their fiber.
    guard let copy = try Blocking.callOut({ try waitForNewer(than: version, now: now) }) else {
      throw EngineError.tooManyWaiting
    }
    return copy
  }

  private func waitForNewer(than version: Int, now: Timestamp) throws -> Copy? {
    let isAdmitted = state.withLock { state in
      state.waiting += 1
      return state.waiting <= Self.maxWaiting
    }
    defer { state.withLock { $0.waiting -= 1 } }
    guard isAdmitted else { throw EngineError.busy("too many logins are waiting for \(location.url); try again") }
    return try mutex.withLock { _ in
      let (latest, failure, isAllowed) = state.withLock { state in
        let isNewer = state.version != version
        return (
          Copy(value: state.value, version: state.version), isNewer ? state.failure : nil,
          !isNewer && state.schedule.take(now: now)
        )
      }
      if let failure { throw failure }
      if latest.version != version { return latest }
      return isAllowed ? try fetch(now: now) : nil
    }
  }

  private func fetch(now: Timestamp) throws -> Copy {
    let result: Result<Value, EngineError>
    var hasTimedOut = false
    do throws(HTTPClientError) {
      let response = try download()
      if response.status == 200 {
        result = read(response.body).mapError { unavailable($0.reason) }
      } else {
        result = .failure(unavailable("status \(response.status)"))
      }
    } catch {
      hasTimedOut = error.kind == .timeout
      result = .failure(unavailable(error.description))
    }
    if case .failure = result { http.noteUnusableResponse() }
    return try state.withLock { state in
      state.version += 1
      switch result {
      case .success(let value):
        state.value = value
        state.failure = nil
        state.schedule.succeeded(now: now)
      case .failure(let failure):
        state.failure = failure
        if hasTimedOut { state.schedule.timedOut(now: now) }
        throw failure
      }
      return Copy(value: state.value, version: state.version)
    }
  }

  private func download() throws(HTTPClientError) -> OutboundResponse {
    // The API server of Kubernetes offers its keys only as the second type.
    let types = "application/json, application/jwk-set+json, */*"
    var request = location.request("GET", location.url, headers: [(name: "Accept", value: types)])
    request.maxRedirects = 5
    return try Retries.brief.endingAtTimeout.send(request, with: http)
  }

  private func unavailable(_ reason: String) -> EngineError {
    .invalid(ParsedURL(location.url).removingUserInfo(from: "cannot fetch \(location.url): \(reason)"))
  }
}
