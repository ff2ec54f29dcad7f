internal import AutoAuth
internal import Primitives
internal import WorkloadAccess

/// Decides which secrets are read and which templates are rendered.
///
/// This type does nothing itself: its owner does what `next` says and reports the outcome. Each secret has its own
/// timer. A template is rendered when all its secrets are there, and again after one of them was read.
struct TemplateRunner: Sendable {
  struct Settings: Sendable {
    var timer = SecretTimer.Settings()
    /// How often a failed request is repeated before it counts as an error.
    var retries = 12
    var exitsOnFailure = false
    /// Ends when all templates are rendered and their commands have run.
    var isSinglePass = false
  }

  enum Action: Sendable, Equatable {
    case fetch(SecretQuery)
    case renew(SecretQuery, lease: String)
    case check(SecretQuery, IssuedCredential)
    /// The template with this index.
    case render(Int)
    /// The commands of these templates.
    case run([Int])
    case finish
    /// The agent ends with this error.
    case fail(String)
    case wait(until: Timestamp?)
  }

  private struct Source: Sendable {
    let query: SecretQuery
    var timer: SecretTimer
    var hasResponse = false
  }

  private struct Template: Sendable {
    let isFatal: Bool
    let quietPeriod: QuietPeriod?
    let hasCommand: Bool
    var queries: [SecretQuery] = []
    /// When to render. Nil if nothing has changed.
    var due: Timestamp?
    /// The first change since the last rendering.
    var firstChange: Timestamp?
    var isRendering = false
    var hasOutput = false
    var backoff = Backoff(shortest: .seconds(1), longest: .minutes(5))
  }

  private static let collectionTime = TimeSpan.milliseconds(200)

  private let settings: Settings
  private let random: RandomSource
  private var sources: [SecretQuery: Source] = [:]
  private var templates: [Template]
  private var hasToken = false
  private var changed: [Int] = []
  private var isRunningCommands = false
  /// Templates whose command has failed, and when to run it again.
  private var owed: (templates: [Int], due: Timestamp)?
  private var commandBackoff: Backoff = Backoff(shortest: .seconds(5), longest: .minutes(5))
  private var failure: String?

  /// - Parameter start: templates without secrets are rendered then.
  init(
    _ templates: [(isFatal: Bool, quietPeriod: QuietPeriod?, hasCommand: Bool)], _ settings: Settings,
    random: RandomSource, start: Timestamp
  ) {
    self.settings = settings
    self.random = random
    self.templates = templates.map {
      Template(isFatal: $0.isFatal, quietPeriod: $0.quietPeriod, hasCommand: $0.hasCommand, due: start)
    }
  }

  var isComplete: Bool { templates.allSatisfy(\.hasOutput) }

  mutating func next(at now: Timestamp) -> Action {
    if let failure { return .fail(failure) }
    var times: [Timestamp] = []
    if hasToken {
      for id in sources.keys {
        guard let query = sources[id]?.query, let action = sources[id]?.timer.next(at: now) else { continue }
        switch action {
        case .fetch: return .fetch(query)
        case .renew(let lease): return .renew(query, lease: lease)
        case .check(let credential): return .check(query, credential)
        case .wait(let time): if let time { times.append(time) }
        }
      }
    }
    for index in templates.indices where !templates[index].isRendering {
      guard let due = templates[index].due else { continue }
      guard due <= now else {
        times.append(due)
        continue
      }
      templates[index].isRendering = true
      templates[index].due = nil
      templates[index].firstChange = nil
      return .render(index)
    }
    if let (templates, due) = owed {
      if due <= now {
        changed += templates.filter { !changed.contains($0) }
        owed = nil
      } else {
        times.append(due)
      }
    }
    // Commands often read several files, so they run when all of these are written.
    let isIdle = !templates.contains { $0.isRendering }
    if isIdle, !isRunningCommands, !changed.isEmpty {
      isRunningCommands = true
      defer { changed = [] }
      if let (templates, due) = owed { owed = (templates.filter { !changed.contains($0) }, due) }
      return .run(changed.sorted())
    }
    if settings.isSinglePass, isIdle, !isRunningCommands, isComplete { return .finish }
    return .wait(until: times.min())
  }

  private func hasResponses(_ queries: [SecretQuery]) -> Bool {
    queries.allSatisfy { sources[$0]?.hasResponse ?? false }
  }

  // MARK: Tokens

  /// - Parameter previousEnd: see `AgentToken`.
  mutating func tokenChanged(previousEnd: Timestamp?, at now: Timestamp) {
    hasToken = true
    guard let previousEnd else { return }
    for id in sources.keys { sources[id]?.timer.tokenReplaced(end: previousEnd, at: now) }
  }

  /// A secret was read with a token that has been replaced since.
  mutating func tokenReplaced(for query: SecretQuery, end: Timestamp, at now: Timestamp) {
    sources[query]?.timer.tokenReplaced(end: end, at: now)
  }

  // MARK: Secrets

  mutating func fetched(
    _ query: SecretQuery, _ validity: SecretValidity, _ issued: IssuedCredential = IssuedCredential(), at now: Timestamp
  ) {
    guard sources[query] != nil else { return }
    sources[query]?.timer.fetched(validity, issued, at: now)
    sources[query]?.hasResponse = true
    for index in templates.indices where templates[index].queries.contains(query) { change(index, at: now) }
  }

  /// - Returns: whether the error is final for now. The secret is still tried again later.
  mutating func fetchFailed(_ query: SecretQuery, _ reason: String, at now: Timestamp) -> Bool {
    sources[query]?.timer.fetchFailed(at: now)
    guard let source = sources[query], source.timer.failures > settings.retries else { return false }
    let isFatal = templates.contains { $0.isFatal && $0.queries.contains(query) }
    if settings.exitsOnFailure && isFatal { failure = reason }
    return true
  }

  /// People take longer than the retries, and an agent that ends and restarts would ask them again.
  mutating func awaitsApproval(_ query: SecretQuery, at now: Timestamp) { sources[query]?.timer.fetchFailed(at: now) }

  /// The server says that the secret has changed.
  mutating func outdated(_ query: SecretQuery, at now: Timestamp) { sources[query]?.timer.outdated(at: now) }

  mutating func leaseEnded(_ lease: String, at now: Timestamp) {
    for id in sources.keys { sources[id]?.timer.leaseEnded(lease, at: now) }
  }

  /// - Parameter hasEnded: nil if the server did not respond.
  mutating func checked(_ query: SecretQuery, hasEnded: Bool?, at now: Timestamp) {
    sources[query]?.timer.checked(hasEnded: hasEnded, at: now)
  }

  /// Discards the unusable response to a query, so that another one is fetched at once.
  mutating func discard(_ query: SecretQuery, at now: Timestamp) {
    guard sources[query] != nil else { return }
    sources[query] = Source(query: query, timer: SecretTimer(settings.timer, random: random, start: now))
  }

  mutating func renewed(_ query: SecretQuery, ttl: TimeSpan, isRenewable: Bool, at now: Timestamp) {
    sources[query]?.timer.renewed(ttl: ttl, isRenewable: isRenewable, at: now)
  }

  mutating func renewalFailed(_ query: SecretQuery, hasEnded: Bool, at now: Timestamp) {
    sources[query]?.timer.renewalFailed(hasEnded: hasEnded, at: now)
  }

  private mutating func change(_ index: Int, at now: Timestamp) {
    if let quiet = templates[index].quietPeriod {
      let first = templates[index].firstChange ?? now
      templates[index].firstChange = first
      templates[index].due = min(now + quiet.min, first + quiet.max)
    } else if hasResponses(templates[index].queries) {
      templates[index].due = now
    } else {
      // More responses follow, usually at once. This one alone can still matter: it may lead to other secrets.
      templates[index].due = templates[index].due ?? now + Self.collectionTime
    }
  }

  // MARK: Templates

  /// - Parameter hasChanged: whether the file is different now.
  mutating func rendered(_ index: Int, _ queries: [SecretQuery], hasChanged: Bool, at now: Timestamp) {
    finishRendering(index, queries, at: now)
    templates[index].hasOutput = true
    templates[index].backoff.reset()
    if hasChanged, templates[index].hasCommand, !changed.contains(index) { changed.append(index) }
  }

  /// The template found out that it needs more secrets.
  mutating func incomplete(_ index: Int, _ queries: [SecretQuery], at now: Timestamp) {
    finishRendering(index, Self.union(templates[index].queries, queries), at: now)
    // If the responses came in the meantime, nothing else would cause the next rendering.
    if hasResponses(queries) { templates[index].due = now }
  }

  mutating func renderingFailed(_ index: Int, _ queries: [SecretQuery], _ reason: String, at now: Timestamp) {
    finishRendering(index, Self.union(templates[index].queries, queries), at: now)
    if settings.exitsOnFailure && templates[index].isFatal { failure = reason }
    let retry = now + templates[index].backoff.next(random: random)
    templates[index].due = min(templates[index].due ?? retry, retry)
  }

  /// Something else than a secret has changed, such as a file that the template reads.
  mutating func invalidate(_ index: Int, at now: Timestamp) { change(index, at: now) }

  /// A program has the old secret until its command has succeeded, so a failed one is repeated.
  mutating func commandsFinished(failed: [Int] = [], at now: Timestamp) {
    isRunningCommands = false
    guard !failed.isEmpty, !settings.isSinglePass else { return commandBackoff.reset() }
    owed = ((owed?.templates ?? []) + failed, now + commandBackoff.next(random: random))
  }

  private mutating func finishRendering(_ index: Int, _ queries: [SecretQuery], at now: Timestamp) {
    templates[index].isRendering = false
    templates[index].queries = queries
    for query in queries where sources[query] == nil {
      sources[query] = Source(query: query, timer: SecretTimer(settings.timer, random: random, start: now))
    }
    let needed = Set(templates.flatMap(\.queries))
    for id in Array(sources.keys) where !needed.contains(id) { sources[id] = nil }
  }

  /// A rendering that ended early did not reach all secrets, and these must stay.
  private static func union(_ old: [SecretQuery], _ new: [SecretQuery]) -> [SecretQuery] {
    new + old.filter { !new.contains($0) }
  }

  /// The secrets that templates still need.
  func needs(_ query: SecretQuery) -> Bool { sources[query] != nil }
}
