internal import JSONText
package import Primitives

/// The events on servers and the deadlines that start an object's next reconciliation attempt. They apply in addition
/// to the attempt's outcome and to changes in the Kubernetes cluster.
struct Triggers {
  /// The most paths and leases that one attempt subscribes to. A search can read thousands of secrets, but a token can
  /// open only 32 event streams.
  private static let maxTopics: Int = 200

  private(set) var topics: [Topic] = []
  /// Whether all of the attempt's subscriptions were recorded. False if there were more than `maxTopics`.
  private(set) var isComplete: Bool = true
  /// The logins for which a new token starts the object's next attempt.
  private(set) var followedLogins: [LoginSettings] = []
  private(set) var usedLogins: [LoginSettings] = []
  /// The latest time of the next attempt, counted from the end of this one.
  var deadline: TimeSpan?
  /// If set, the attempt subscribes to the paths that it reads, and a failed attempt is retried at least this often.
  var readInterval: TimeSpan?
  /// One read of a stored secret for each server that the attempt used. `SecretOrigin` asks these servers for their
  /// data state.
  var storedReads: [ServerRequest] = []
  var hasNotedOrigin: Bool = false

  /// Drops the subscriptions for credentials that were never delivered. Their revocation is expected, and would
  /// otherwise start the next attempt without a pause.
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

  /// Subscribes to the paths that this attempt reads from now on, so that a change of one starts the next attempt.
  package func followReads(every interval: TimeSpan) { triggers.readInterval = within(interval) }

  /// Schedules the next attempt for this time at the latest, whatever the outcome of the current attempt is.
  package func lookAgain(at time: Timestamp) { lookAgain(after: time - now) }

  package func lookAgain(after span: TimeSpan) {
    triggers.deadline = max(min(triggers.deadline ?? span, span), .milliseconds(100))
  }

  /// Returns the outcome of a successful attempt: its subscribed paths and leases are rechecked within the interval.
  package func refreshed(every interval: TimeSpan) -> Outcome {
    Outcome(triggers.topics.isEmpty ? .never : .refresh(within(interval)))
  }

  /// Records a read from a server, and subscribes to its path if the attempt follows its reads.
  /// - Parameter response: nil if nothing is at the path.
  func noteRead(_ request: ServerRequest, _ response: ServerResponse?) {
    triggers.noteStored(request, response)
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
