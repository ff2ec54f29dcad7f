internal import JSONText
package import Primitives

/// What starts the next attempt of an object, apart from its outcome and changes in the cluster.
struct Triggers {
  /// A search can read thousands of secrets, and a token has room for 32 streams.
  private static let maxTopics: Int = 200

  private(set) var topics: [Topic] = []
  /// False if there were too many topics.
  private(set) var isComplete: Bool = true
  /// The logins whose next token starts an attempt.
  private(set) var followedLogins: [LoginSettings] = []
  private(set) var usedLogins: [LoginSettings] = []
  /// The latest time of the next attempt, counted from the end of this one.
  var deadline: TimeSpan?
  /// Set if what is read becomes a topic. Failures are repeated at least this often.
  var readInterval: TimeSpan?
  /// For `SecretOrigin`: one read of a stored value from each server.
  var storedReads: [ServerRequest] = []
  var hasNotedOrigin: Bool = false

  /// Their end is no news, and would start the next attempt without a pause.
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
  /// How often to look at a secret if its resource names no interval.
  package static let defaultInterval: TimeSpan = .seconds(60)

  /// From now on, a change of what this attempt reads starts the next one.
  package func followReads(every interval: TimeSpan) { triggers.readInterval = within(interval) }

  /// The next attempt begins by then, whatever the outcome of this one is.
  package func lookAgain(at time: Timestamp) { lookAgain(after: time - now) }

  package func lookAgain(after span: TimeSpan) {
    triggers.deadline = max(min(triggers.deadline ?? span, span), .milliseconds(100))
  }

  /// The outcome of a success: what the attempt follows on servers is looked at again within the interval.
  package func refreshed(every interval: TimeSpan) -> Outcome {
    Outcome(triggers.topics.isEmpty ? .never : .refresh(within(interval)))
  }

  /// - Parameter response: nil if nothing is at the path.
  func noteRead(_ request: ServerRequest, _ response: ServerResponse?) {
    triggers.noteStored(request, response)
    // What the server says about itself causes no events.
    guard triggers.readInterval != nil, request.method == "GET", !request.path.hasPrefix("sys/") else { return }
    triggers.follow(request, path: request.path)
    // Nor does the deletion of a version by its age.
    if let text = response?.data?["metadata"]?["deletion_time"]?.stringValue, let end = Timestamp(rfc3339: text),
      end > now
    {
      lookAgain(at: end + .seconds(1))
    }
  }
}
