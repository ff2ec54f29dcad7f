internal import JSONText
package import Primitives

/// The events on Coffer servers and the deadlines that start an object's next reconciliation attempt. They apply in
/// addition to the attempt's outcome and to changes in the Kubernetes cluster.
struct Triggers {
  /// The most paths and leases that one reconciliation attempt subscribes to. A search (`dataFrom.find`) can read
  /// thousands of secrets, but a token can open only 32 event streams.
  private static let maxTopics: Int = 200

  private(set) var topics: [Topic] = []
  /// Whether the reconciliation attempt has subscribed to all paths and leases that it depends on. False if there were
  /// more than `maxTopics`.
  private(set) var isComplete: Bool = true
  /// The settings of those logins to a server for which the object is reconciled again as soon as the operator gets a
  /// new token.
  private(set) var followedLogins: [LoginSettings] = []
  private(set) var usedLogins: [LoginSettings] = []
  /// The longest time from the end of this reconciliation attempt to the next one.
  var deadline: TimeSpan?
  /// If set, the reconciliation attempt subscribes to changes of the secrets that it reads, and a failed attempt is
  /// retried at least this often.
  var readInterval: TimeSpan?
  /// One read of a stored secret for each server that the reconciliation attempt used. The operator asks these servers
  /// whether their data has gone back in time, as after a restore.
  var storedReads: [ServerRequest] = []
  var hasNotedOrigin: Bool = false

  /// Drops the event subscriptions for credentials that were never written to a Secret. Their revocation is expected,
  /// and would otherwise start the next reconciliation without a pause.
  mutating func forget(_ undelivered: [Topic]) { topics.removeAll(where: undelivered.contains) }

  mutating func use(_ login: LoginSettings) { if !usedLogins.contains(login) { usedLogins.append(login) } }

  mutating func follow(_ login: LoginSettings) {
    use(login)
    if !followedLogins.contains(login) { followedLogins.append(login) }
  }

  mutating func follow(_ request: ServerRequest, path: String, lease: String = "") {
    use(request.login)
    guard topics.count < Self.maxTopics else {
      isComplete = false
      return
    }
    topics.append(Topic(login: request.login, namespace: request.namespace, path: path, lease: lease))
  }
}

extension Attempt {
  /// How often the operator checks a secret whose resource names no interval.
  package static let defaultInterval: TimeSpan = .seconds(60)

  package var usedLogins: [LoginSettings] { triggers.usedLogins }

  /// Subscribes to the paths that this reconciliation attempt reads on a server from now on, so that a change of one
  /// starts the next attempt.
  package func followReads(every interval: TimeSpan) { triggers.readInterval = within(interval) }

  /// Schedules the object's next reconciliation attempt for this time at the latest, whatever the outcome of the
  /// current attempt is.
  package func lookAgain(at time: Timestamp) { lookAgain(after: time - now) }

  package func lookAgain(after span: TimeSpan) {
    triggers.deadline = max(min(triggers.deadline ?? span, span), .milliseconds(100))
  }

  /// Returns the outcome of a successful reconciliation attempt: the secrets and leases that it has subscribed to are
  /// rechecked within the interval.
  package func refreshed(every interval: TimeSpan) -> AttemptOutcome {
    AttemptOutcome(triggers.topics.isEmpty ? .never : .refresh(within(interval)))
  }

  /// Records a read from a server, and subscribes to its path if this reconciliation attempt is set to watch the
  /// secrets that it reads.
  /// - Parameter response: nil if nothing is at the path.
  func noteRead(_ request: ServerRequest, _ response: ServerResponse?) {
    if request.acceptsDeletedVersion { return }
    triggers.noteStored(request, response)
    if let source = response.flatMap({ ValueSource(request, $0) }) { changes.reads[source.path] = (source, request) }
    // Paths below `sys/` are not subscribed to, because the server sends no events for them.
    guard triggers.readInterval != nil, request.method == "GET", !request.path.hasPrefix("sys/") else { return }
    triggers.follow(request, path: request.path)
    // The server sends no event when a KV version reaches its `deletion_time`, so schedule an attempt for then.
    if let text = response?.data?["metadata"]?["deletion_time"]?.stringValue, let end = Timestamp(rfc3339: text),
      end > now
    {
      lookAgain(at: end + .seconds(1))
    }
  }
}
