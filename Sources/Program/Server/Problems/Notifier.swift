internal import EngineAPI
internal import HTTPClientAPI
internal import Kernel
internal import Primitives
internal import SecretMemory
internal import ServerConfiguration
internal import ServerProblems

/// Notifies the server's owner of each problem that begins or ends, and calls the heartbeat URL while there is no
/// problem.
final class Notifier: Sendable {
  /// The delivery and retry state of one URL that the server calls: the one for notifications of problems, or the one
  /// for heartbeats.
  private struct Channel {
    var next: Deadline?
    var failures: Int = 0
    var error: String?

    var isDue: Bool { next?.hasPassed ?? true }

    mutating func note(_ failure: Failure?, pause: TimeSpan) {
      failures = failure == nil ? 0 : failures + 1
      error = failure?.reason
      next = Deadline(after: failure.map { max($0.pause, Notifier.backoff.pause(afterFailures: failures)) } ?? pause)
    }
  }

  private struct Failure {
    let reason: String
    /// What the receiver has asked for.
    var pause: TimeSpan = .zero
  }

  private static let backoff: Backoff = Backoff(shortest: .seconds(2), longest: .minutes(1))
  private static let longestRequestedPause: TimeSpan = .minutes(15)
  /// Healthchecks ignores such a ping, but responds with the status 200.
  private static let ignoredHeartbeats: [String] = ["OK (not found)", "OK (rate limited)"]

  private let settings: NotificationConfiguration
  private let installation: Installation
  private let http: any HTTPClient
  private let messages: Locked<Channel> = Locked(Channel())
  private let heartbeats: Locked<Channel> = Locked(Channel())

  init(_ settings: NotificationConfiguration, _ installation: Installation, http: any HTTPClient) {
    self.settings = settings
    self.installation = installation
    self.http = http
  }

  /// Sends at most one notification and one heartbeat. It must be called every second, always from the same thread.
  func work(for node: Node) {
    if let url = settings.url, messages.withLock({ $0.isDue }) { sendMessage(to: url, from: node) }
    if let url = settings.heartbeatURL, heartbeats.withLock({ $0.isDue }), isWell(node) {
      let failure = send(nil, to: url)
      heartbeats.withLock { $0.note(failure, pause: settings.heartbeatInterval) }
    }
    if node.state == nil { heartbeats.withLock { $0 = Channel() } }
    node.problemList.run(.notifications) { .complete(problems) }
  }

  private func sendMessage(to url: SecretBytes, from node: Node) {
    node.confirmProblems(olderThan: settings.delay)
    let due = node.problemList.dueMessages(delay: settings.delay).filter {
      $0.hasEnded || !node.hasAccepted($0.problem)
    }
    let message = ProblemMessage(due, format: settings.format)
    // If a problem ended before its notification got through, nothing is left to retry, and the delivery error would
    // never clear. So a test notification takes its place.
    guard message != nil || messages.withLock({ $0.error != nil }) else { return }
    let name = node.settings.nodeName
    let content = message.map {
      settings.format.message($0, node: name, installation, now: node.composition.clock.now())
    }
    let failure = send(content ?? settings.format.test(node: name), to: url)
    if failure == nil { message?.changes.forEach(node.problemList.noteDelivery) }
    messages.withLock { $0.note(failure, pause: .zero) }
  }

  /// Whether the server has no problem, with three exceptions: a failed heartbeat, which must not prevent the next one,
  /// the kinds that keep the heartbeat, and a problem that an administrator has accepted.
  private func isWell(_ node: Node) -> Bool {
    // A new leader cannot know how old the problems are that it finds first.
    let delay = heartbeats.withLock { $0.next == nil } ? .zero : settings.delay
    return node.problemList.problemsOfCluster(olderThan: delay)?.allSatisfy {
      Self.isFailedHeartbeat($0) || $0.kind.has(.keepsHeartbeat) || node.hasAccepted($0)
    } == true
  }

  func sendTest(from node: Node) throws(EngineError) {
    if settings.url == nil, settings.heartbeatURL == nil { throw .invalid("the stanza \"notifications\" has no URL") }
    var failures: [String] = []
    if let url = settings.url {
      if let failure = send(settings.format.test(node: node.settings.nodeName), to: url) {
        failures.append("the notification did not arrive: \(failure.reason)")
      } else {
        messages.withLock { $0 = Channel() }
      }
    }
    if let url = settings.heartbeatURL, let failure = send(nil, to: url) {
      failures.append("the heartbeat did not arrive: \(failure.reason)")
    }
    if !failures.isEmpty { throw EngineError(status: 502, messages: failures) }
  }

  private static func isFailedHeartbeat(_ problem: ServerProblem) -> Bool {
    problem.kind == .notificationFailed && problem.subject == "heartbeat"
  }

  private var problems: [ServerProblem] {
    if settings.url == nil, settings.heartbeatURL == nil {
      return [ServerProblem(.notificationFailed, "the stanza \"notifications\" has no URL, and no variable gives one")]
    }
    return [("message", messages.withLock { $0.error }), ("heartbeat", heartbeats.withLock { $0.error })].compactMap {
      name, error in
      error.map { ServerProblem(.notificationFailed, "a \(name) did not arrive: \($0)", of: name) }
    }
  }

  /// Sends a notification or a heartbeat to a URL.
  /// - Parameter message: the notification, or nil for a heartbeat.
  /// - Returns: nil if the receiver accepted the request.
  private func send(_ message: NotificationFormat.Message?, to url: SecretBytes) -> Failure? {
    var request = OutboundRequest(
      message == nil ? "GET" : "POST", url.withBytes { String(decoding: $0, as: UTF8.self) },
      headers: message?.headers ?? [], body: message?.body)
    request.limits.total = .seconds(10)
    request.limits.responseBytes = 1 << 20
    do throws(HTTPClientError) {
      let response = try http.send(request)
      guard (200..<300).contains(response.status) else {
        let pause = min(response.retryAfter ?? .zero, Self.longestRequestedPause)
        return Failure(reason: "status \(response.status)", pause: pause)
      }
      return Self.ignoredHeartbeats.first { response.body.starts(with: $0.utf8) }.map {
        Failure(reason: "the receiver ignores it: " + $0)
      }
    } catch { return Failure(reason: error.kind == .invalidRequest ? "the URL is not valid" : error.description) }
  }
}
