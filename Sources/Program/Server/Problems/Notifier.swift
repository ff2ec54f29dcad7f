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

    mutating func note(error: String?, pause: TimeSpan) {
      failures = error == nil ? 0 : failures + 1
      self.error = error
      next = Deadline(after: error == nil ? pause : Notifier.backoff.pause(afterFailures: failures))
    }
  }

  private static let backoff: Backoff = Backoff(shortest: .seconds(2), longest: .minutes(1))

  private let settings: NotificationConfiguration
  private let http: any HTTPClient
  private let messages: Locked<Channel> = Locked(Channel())
  private let heartbeats: Locked<Channel> = Locked(Channel())

  init(_ settings: NotificationConfiguration, http: any HTTPClient) {
    self.settings = settings
    self.http = http
  }

  /// Sends at most one notification and one heartbeat. It must be called every second, always from the same thread.
  func work(for node: Node) {
    let list = node.problemList
    if let url = settings.url, messages.withLock({ $0.isDue }), let change = list.nextMessage(delay: settings.delay) {
      let error = send(settings.format.message(change, node: node.settings.nodeName), to: url)
      if error == nil { list.noteDelivery(of: change) }
      messages.withLock { $0.note(error: error, pause: .zero) }
    }
    // The server calls the heartbeat URL only while it has no problem, with three exceptions: a failed heartbeat, which
    // must not prevent the next one, an unverified rotation, because some accounts can never be verified, and a warning
    // that an administrator has accepted.
    if let url = settings.heartbeatURL, heartbeats.withLock({ $0.isDue }),
      list.problemsOfCluster(olderThan: settings.delay)?.allSatisfy({
        Self.isFailedHeartbeat($0) || $0.kind == .rotationUnverified || node.hasAccepted($0)
      }) == true
    {
      let error = send(nil, to: url)
      heartbeats.withLock { $0.note(error: error, pause: settings.heartbeatInterval) }
    }
    // If a problem ended before its notification got through, nothing is left to retry, and the delivery error would
    // never clear. So send a test notification.
    if messages.withLock({ $0.error != nil && $0.isDue }), list.nextMessage(delay: settings.delay) == nil {
      retest(node)
    }
    if node.state == nil { heartbeats.withLock { $0 = Channel() } }
    list.run(.notifications) { .complete(problems) }
  }

  func sendTest(from node: Node) throws(EngineError) {
    guard let url = settings.url else { throw .invalid("the stanza \"notifications\" has no URL") }
    let error = send(settings.format.test(node: node.settings.nodeName), to: url)
    if let error { throw EngineError(status: 502, messages: ["the notification did not arrive: \(error)"]) }
    messages.withLock { $0 = Channel() }
  }

  private func retest(_ node: Node) {
    guard let url = settings.url else { return }
    let error = send(settings.format.test(node: node.settings.nodeName), to: url)
    messages.withLock { $0.note(error: error, pause: .zero) }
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
  /// - Returns: the text of the error, or nil if the receiver accepted the request.
  private func send(_ message: NotificationFormat.Message?, to url: SecretBytes) -> String? {
    var request = OutboundRequest(
      message == nil ? "GET" : "POST", url.withBytes { String(decoding: $0, as: UTF8.self) },
      headers: message?.headers ?? [], body: message?.body)
    request.limits.total = .seconds(10)
    request.limits.responseBytes = 1 << 20
    do throws(HTTPClientError) {
      let status = try http.send(request).status
      return (200..<300).contains(status) ? nil : "status \(status)"
    } catch { return error.kind == .invalidRequest ? "the URL is not valid" : error.description }
  }
}
