internal import AutoAuth
internal import Primitives
internal import WorkloadAccess

/// Decides which secrets are read and which templates are rendered.
///
/// This type does nothing itself: its owner does what `next` says and reports the outcome. Each secret has its own
/// timer. A template is rendered when all its secrets are there, and again after one of them has changed.
///
/// An event touches only the secrets and templates that it concerns, so the work grows with their number, and not with
/// its square. For the same reason, a template with many secrets collects their responses.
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
    /// The templates that need it.
    var readers: Set<Int> = []
    var hasResponse = false
  }

  private struct Template: Sendable {
    let isFatal: Bool
    let quietPeriod: QuietPeriod?
    let hasCommand: Bool
    var queries: Set<SecretQuery> = []
    /// How many of these have no response.
    var missing = 0
    /// When to render. Nil if nothing has changed.
    var due: Timestamp?
    /// The first change since the last rendering.
    var firstChange: Timestamp?
    var lastRendering: Timestamp?
    var backoff = Backoff(shortest: .seconds(1), longest: .minutes(5))

    /// The time between renderings. It grows with their cost, so they take a fixed share of the processor at most.
    var pause: TimeSpan { .milliseconds(2 * Int64(queries.count)) }
  }

  private static let collectionTime = TimeSpan.milliseconds(200)

  private let settings: Settings
  private let random: RandomSource
  private var sources: [SecretQuery: Source] = [:]
  private var timers = SecretTimers()
  private var templates: [Template]
  /// When the templates are due that are not rendering. The keys are their indices.
  private var renderTimes = ExpiryQueue()
  private var rendering: Set<Int> = []
  /// Those of `rendering` that `next` has not returned yet, the first one last.
  private var starting: [Int] = []
  private var withoutOutput: Set<Int>
  private var hasToken = false
  private var changed: Set<Int> = []
  private var isRunningCommands = false
  /// Templates whose command has failed, and when to run it again.
  private var owed: (templates: Set<Int>, due: Timestamp)?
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
      Template(isFatal: $0.isFatal, quietPeriod: $0.quietPeriod, hasCommand: $0.hasCommand)
    }
    withoutOutput = Set(templates.indices)
    for index in templates.indices { schedule(index, at: start) }
  }

  var isComplete: Bool { withoutOutput.isEmpty }

  /// Whether a template still needs the secret.
  func needs(_ query: SecretQuery) -> Bool { sources[query] != nil }

  /// The secrets that a template is known to need.
  func queries(of index: Int) -> Set<SecretQuery> { templates[index].queries }

  mutating func next(at now: Timestamp) -> Action {
    if let failure { return .fail(failure) }
    while hasToken, let (query, action) = timers.takeDue(at: now) {
      switch action {
      case .fetch: return .fetch(query)
      case .renew(let lease): return .renew(query, lease: lease)
      case .check(let credential): return .check(query, credential)
      case .wait: continue
      }
    }
    if starting.isEmpty {
      starting = renderTimes.takeDue(now, limit: .max).compactMap { Int($0) }.sorted(by: >)
      rendering.formUnion(starting)
    }
    if let index = starting.popLast() {
      templates[index].due = nil
      templates[index].firstChange = nil
      templates[index].lastRendering = now
      return .render(index)
    }
    if let (templates, due) = owed, due <= now {
      changed.formUnion(templates)
      owed = nil
    }
    // Commands often read several files, so they run when all of these are written.
    let isIdle = rendering.isEmpty && !isRunningCommands
    if isIdle, !changed.isEmpty {
      isRunningCommands = true
      defer { changed = [] }
      owed?.templates.subtract(changed)
      return .run(changed.sorted())
    }
    if settings.isSinglePass, isIdle, isComplete { return .finish }
    let times: [Timestamp?] = [hasToken ? timers.nextTime() : nil, renderTimes.next(), owed?.due]
    return .wait(until: times.compactMap(\.self).min())
  }

  // MARK: Tokens

  /// - Parameter previousEnd: see `AgentToken`.
  mutating func tokenChanged(previousEnd: Timestamp?, at now: Timestamp) {
    hasToken = true
    guard let previousEnd else { return }
    for query in timers.queries { timers[query]?.tokenReplaced(end: previousEnd, at: now) }
  }

  /// A secret was read with a token that has been replaced since.
  mutating func tokenReplaced(for query: SecretQuery, end: Timestamp, at now: Timestamp) {
    timers[query]?.tokenReplaced(end: end, at: now)
  }

  // MARK: Secrets

  /// - Parameter hasChanged: false if the response is like the last one.
  mutating func fetched(
    _ query: SecretQuery, _ validity: SecretValidity, _ issued: IssuedCredential = IssuedCredential(),
    hasChanged: Bool = true, at now: Timestamp
  ) {
    guard let source = sources[query] else { return }
    timers[query]?.fetched(validity, issued, at: now)
    sources[query]?.hasResponse = true
    for index in source.readers {
      if !source.hasResponse {
        templates[index].missing -= 1
        change(index, isAwaited: true, at: now)
      } else if hasChanged {
        change(index, at: now)
      } else {
        // The template's text, the output of its programs or its destination can differ. Two looks in a round of reads
        // find that.
        let gap = TimeSpan(nanoseconds: settings.timer.staticInterval.nanoseconds / 2)
        if templates[index].firstChange == nil { schedule(index, after: gap, now: now) }
      }
    }
  }

  /// - Returns: whether the error is final for now. The secret is still tried again later.
  mutating func fetchFailed(_ query: SecretQuery, _ reason: String, at now: Timestamp) -> Bool {
    timers[query]?.fetchFailed(at: now)
    guard let source = sources[query], let timer = timers[query], timer.failures > settings.retries else {
      return false
    }
    if settings.exitsOnFailure, source.readers.contains(where: { templates[$0].isFatal }) { failure = reason }
    return true
  }

  /// People take longer than the retries, and an agent that ends and restarts would ask them again.
  mutating func awaitsApproval(_ query: SecretQuery, at now: Timestamp) { timers[query]?.fetchFailed(at: now) }

  /// The server says that the secret has changed.
  mutating func outdated(_ query: SecretQuery, at now: Timestamp) { timers[query]?.outdated(at: now) }

  mutating func leaseEnded(_ lease: String, at now: Timestamp) { timers.leaseEnded(lease, at: now) }

  /// - Parameter hasEnded: nil if the server did not respond.
  mutating func checked(_ query: SecretQuery, hasEnded: Bool?, at now: Timestamp) {
    timers[query]?.checked(hasEnded: hasEnded, at: now)
  }

  /// Discards the unusable response to a query, so that another one is fetched at once.
  mutating func discard(_ query: SecretQuery, at now: Timestamp) {
    guard let source = sources[query] else { return }
    if source.hasResponse { for index in source.readers { templates[index].missing += 1 } }
    sources[query]?.hasResponse = false
    timers[query] = SecretTimer(settings.timer, random: random, start: now)
  }

  mutating func renewed(_ query: SecretQuery, ttl: TimeSpan, isRenewable: Bool, at now: Timestamp) {
    timers[query]?.renewed(ttl: ttl, isRenewable: isRenewable, at: now)
  }

  mutating func renewalFailed(_ query: SecretQuery, hasEnded: Bool, at now: Timestamp) {
    timers[query]?.renewalFailed(hasEnded: hasEnded, at: now)
  }

  // MARK: When to render

  /// - Parameter isAwaited: whether the template could not be rendered without this change.
  private mutating func change(_ index: Int, isAwaited: Bool = false, at now: Timestamp) {
    let template = templates[index]
    if let quiet = template.quietPeriod {
      let first = template.firstChange ?? now
      templates[index].firstChange = first
      templates[index].due = nil
      schedule(index, at: min(now + quiet.min, first + quiet.max))
    } else if template.missing > 0 {
      // More responses follow, usually at once. This one alone can still matter: it may lead to other secrets.
      schedule(index, at: now + max(Self.collectionTime, template.pause))
    } else {
      schedule(index, after: isAwaited ? .zero : template.pause, now: now)
    }
  }

  /// - Parameter gap: since the last rendering.
  private mutating func schedule(_ index: Int, after gap: TimeSpan, now: Timestamp) {
    schedule(index, at: max(now, templates[index].lastRendering.map { $0 + gap } ?? now))
  }

  /// An earlier time stays.
  private mutating func schedule(_ index: Int, at time: Timestamp) {
    let due = min(templates[index].due ?? time, time)
    templates[index].due = due
    if !rendering.contains(index) { renderTimes.schedule(String(index), at: due) }
  }

  // MARK: Templates

  /// - Parameter hasChanged: whether the file is different now.
  /// - Returns: the secrets that no template needs any more.
  @discardableResult
  mutating func rendered(_ index: Int, _ queries: [SecretQuery], hasChanged: Bool, at now: Timestamp) -> [SecretQuery] {
    finishRendering(index, queries, at: now)
    withoutOutput.remove(index)
    templates[index].backoff.reset()
    if hasChanged, templates[index].hasCommand { changed.insert(index) }
    // Only a complete rendering reaches all secrets of its template.
    let dropped = Array(templates[index].queries.subtracting(queries))
    return dropped.filter { release($0, from: index) }
  }

  /// The template found out that it needs more secrets.
  mutating func incomplete(_ index: Int, _ queries: [SecretQuery], at now: Timestamp) {
    func hasResponse(_ query: SecretQuery) -> Bool { sources[query]?.hasResponse == true }
    // If the responses came in the meantime, or for other templates, nothing else would cause the next rendering.
    let hasAll = queries.allSatisfy(hasResponse)
    let hasMore = queries.contains { hasResponse($0) && !templates[index].queries.contains($0) }
    finishRendering(index, queries, at: now)
    if hasAll || hasMore { schedule(index, at: now) }
  }

  mutating func renderingFailed(_ index: Int, _ queries: [SecretQuery], _ reason: String, at now: Timestamp) {
    finishRendering(index, queries, at: now)
    if settings.exitsOnFailure && templates[index].isFatal { failure = reason }
    let delay = templates[index].backoff.next(random: random)
    schedule(index, at: now + delay)
  }

  /// Something else than a secret has changed, such as a file that the template reads.
  mutating func invalidate(_ index: Int, at now: Timestamp) { change(index, at: now) }

  /// A program has the old secret until its command has succeeded, so a failed one is repeated.
  mutating func commandsFinished(failed: [Int] = [], at now: Timestamp) {
    isRunningCommands = false
    guard !failed.isEmpty, !settings.isSinglePass else { return commandBackoff.reset() }
    owed = (Set(failed).union(owed?.templates ?? []), now + commandBackoff.next(random: random))
  }

  private mutating func finishRendering(_ index: Int, _ queries: [SecretQuery], at now: Timestamp) {
    rendering.remove(index)
    if let due = templates[index].due { schedule(index, at: due) }
    for query in queries where templates[index].queries.insert(query).inserted {
      if sources[query] == nil { timers[query] = SecretTimer(settings.timer, random: random, start: now) }
      sources[query, default: Source()].readers.insert(index)
      if sources[query]?.hasResponse == false { templates[index].missing += 1 }
    }
  }

  /// - Returns: whether no template needs the secret any more.
  private mutating func release(_ query: SecretQuery, from index: Int) -> Bool {
    templates[index].queries.remove(query)
    if sources[query]?.hasResponse == false { templates[index].missing -= 1 }
    sources[query]?.readers.remove(index)
    guard sources[query]?.readers.isEmpty == true else { return false }
    sources[query] = nil
    timers[query] = nil
    return true
  }
}
