internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import ResourceDefinitions
internal import SecretMemory

/// One sync of an ExternalSecret: decides whether a refresh is due, reads the sources, and writes Secret and status.
///
/// A resource with generators takes a separate path, because each call of a generator makes a new value.
/// `GenerationDecision` says whether the values are kept or replaced.
struct ExternalSecretSync {
  /// How outdated `status.refreshTime` may become while nothing changes. This saves requests to the API server.
  private static let statusInterval = TimeSpan.minutes(10)
  /// The longest pause between checks for a target Secret that somebody else has to create (`creationPolicy: Merge`).
  private static let longestWait = TimeSpan.minutes(1)
  private static let missingReason: String = "SecretMissing"

  private let resource: ExternalSecret
  private let object: KubernetesObject
  private let attempt: Attempt
  private let resolver: StoreResolver
  private let writer: SecretWriter
  private let token: ChangeToken
  private let key: ContentDigestKey
  /// The name of the Secret that the last sync wrote, from `status.binding`. Empty if there is none.
  private let binding: String
  private let last: Timestamp?

  init(
    _ resource: ExternalSecret, _ object: KubernetesObject, token: ChangeToken, key: ContentDigestKey,
    _ attempt: Attempt,
    _ selection: StoreSelection
  ) {
    self.resource = resource
    self.object = object
    self.attempt = attempt
    resolver = StoreResolver(attempt: attempt, selection: selection)
    writer = SecretWriter(resource: resource, object: object, attempt: attempt, resolver: resolver)
    self.token = token
    self.key = key
    binding = object.status.object("binding")?.text("name") ?? ""
    last = object.status.text("refreshTime").flatMap { Timestamp(rfc3339: $0) }
  }

  private var isUnchanged: Bool { token.isUnchanged }
  private var isSynced: Bool {
    object.condition("Ready").map { $0.status == .yes && $0.reason != Self.missingReason } ?? false
  }
  private var status: ResourceStatus { ResourceStatus(type: .externalSecret, object: object, attempt: attempt) }

  private func decide(since last: Timestamp?, isUnchanged: Bool, isIntact: Bool = true) -> RefreshDecision {
    let state = RefreshDecision.State(lastRefresh: last, isUnchanged: isUnchanged, isSecretIntact: isIntact)
    return RefreshDecision.decide(resource, state, now: attempt.now)
  }

  func run() throws(Interruption) -> AttemptOutcome {
    if resource.followsStores { attempt.followReads(every: resource.refreshInterval) }
    let isIntact: Bool
    do throws(Interruption) { isIntact = try writer.isIntact(wasWritten: !binding.isEmpty) } catch {
      // Retry without recording the Kubernetes error: a failure in the status would make the next attempt refresh the
      // Secret, whatever the refresh policy is.
      guard case .kubernetes = error, isSynced else { throw error }
      return AttemptOutcome(.retry(error.description))
    }
    if resource.generatesSecrets { return try generate(isIntact: isIntact) }
    if case .wait(let span) = decide(since: isSynced ? last : nil, isUnchanged: isUnchanged, isIntact: isIntact),
      try !hasOutdatedOrigin()
    {
      return AttemptOutcome(span.map { .after($0) } ?? .never)
    }
    if try refresh(keepsGenerated: false, isIntact: isIntact).awaitsSecret { return awaitingSecret }
    if waitsForEdits { writer.origin.followRestores() }
    guard resource.refreshPolicy == .periodic, resource.refreshInterval > .zero else { return AttemptOutcome(.never) }
    if hasUnwatchedInputs || resource.syncWindows != nil { return AttemptOutcome(.after(resource.refreshInterval)) }
    return AttemptOutcome(.refresh(attempt.within(resource.refreshInterval)))
  }

  /// The server cannot confirm that a search (`dataFrom.find`) would find nothing new, or that a template in a
  /// ConfigMap is the same. So they are read again at each interval.
  private var hasUnwatchedInputs: Bool { resource.searchesStores || resource.target.template?.files.isEmpty == false }

  /// Whether only an edit makes the resource read its stores again, so that no refresh would notice a restore.
  private var waitsForEdits: Bool {
    resource.refreshPolicy == .onChange && resource.syncWindows == nil
  }

  private func hasOutdatedOrigin() throws(Interruption) -> Bool {
    waitsForEdits && !binding.isEmpty ? try writer.origin.isOutdated(writer.name) : false
  }

  /// The outcome while the target Secret does not exist yet. It polls, because the operator only watches Secrets that
  /// have its label.
  private var awaitingSecret: AttemptOutcome {
    AttemptOutcome(.after(min(max(resource.refreshInterval, .seconds(5)), Self.longestWait)))
  }

  // MARK: Generators

  private var credentials: GeneratedCredentials {
    GeneratedCredentials(resource: resource, attempt: attempt, resolver: resolver)
  }

  private func generate(isIntact: Bool) throws(Interruption) -> AttemptOutcome {
    var last = last
    var changes: JSONObject = [:]
    if let time = last, time > attempt.now + .minutes(1) {
      // The last refresh is in the future, so the clock was set back. Start the refresh interval again.
      last = attempt.now
      changes["refreshTime"] = refreshTime
    }
    let decision = try decideGeneration(since: last, isIntact: isIntact)
    if decision == .wait { throw RepairLimit(attempt).postpone() }
    if decision != .keep {
      let delivery = try refresh(keepsGenerated: decision != .regenerate, isIntact: isIntact, status: changes)
      if delivery.awaitsSecret { return awaitingSecret }
      if waitsForEdits { writer.origin.followRestores() }
      if !delivery.hasKeptValues || last == nil { last = attempt.now }
    } else {
      try writer.origin.confirm(writer.name)
      if !isSynced || !changes.isEmpty {
        try status.write(Delivery("SecretSynced", "secret synced", binding: binding).condition, changes)
      }
    }
    if case .wait(let span?) = decide(since: last, isUnchanged: true) { attempt.lookAgain(after: span) }
    if hasUnwatchedInputs { attempt.lookAgain(after: Attempt.defaultInterval) }
    return attempt.refreshed(every: Attempt.defaultInterval)
  }

  /// Gathers the facts for `GenerationDecision`, and makes the inspection that it asks for.
  private func decideGeneration(since last: Timestamp?, isIntact: Bool) throws(Interruption) -> GenerationDecision {
    var state = GenerationDecision.State(lastRefresh: last)
    let awaitsSecret = object.condition("Ready")?.reason == Self.missingReason
    state.lastSync = awaitsSecret ? .awaitsSecret : isSynced ? .succeeded : .failed
    state.isEdited = !isUnchanged
    state.isRenamed = !binding.isEmpty && binding != resource.target.name
    state.isSecretIntact = isIntact
    state.isRepairLimitReached = RepairLimit(attempt).isReached
    let decision = GenerationDecision.decide(resource, state, now: attempt.now)
    switch decision {
    case .keep, .rerender, .regenerate, .wait: return decision
    case .inspect(.origin): state.isOutdated = try hasOutdatedOrigin()
    case .inspect(.credentials(let repairs)): state.isOutdated = try credentials.needReplacement(isIntact: !repairs)
    }
    return GenerationDecision.decide(resource, state, now: attempt.now)
  }

  // MARK: Writing

  private struct Delivery {
    var binding: String
    var condition: Condition
    var hasChanged = false
    var hasKeptValues: Bool = false
    var hasNewCredentials: Bool = false
    var awaitsSecret: Bool { condition.reason == ExternalSecretSync.missingReason }

    init(_ reason: String, _ message: String, binding: String, hasChanged: Bool = false) {
      self.binding = binding
      self.hasChanged = hasChanged
      condition = Condition("Ready", true, reason: reason, message)
    }
  }

  private var refreshTime: JSONValue { .string(Timestamp(seconds: attempt.now.seconds).rfc3339) }

  private func refresh(keepsGenerated: Bool, isIntact: Bool, status: JSONObject = [:]) throws(Interruption) -> Delivery
  {
    let result = try attempt.revokingOnFailure { () throws(Interruption) in
      do throws(Interruption) {
        return try deliver(
          try SourceReader(resource, attempt, resolver).read(), keepsGenerated: keepsGenerated, isIntact: isIntact)
      } catch {
        // A missing secret or field may be one that the server has lost, so check whether the Kubernetes Secret may
        // have the last copy and must be frozen (protected from overwriting).
        if case .failed(let reason, _) = error, reason != SecretOrigin.frozenReason {
          try writer.origin.checkAfterFailure(writer.name)
        }
        throw error
      }
    }
    attempt.memory.generatorTokens = nil
    try writer.deleteFormer(binding)
    if !isIntact, isUnchanged, result.hasChanged {
      attempt.reportRepairedDrift()
      if result.hasNewCredentials, resource.restartsWorkloads { RepairLimit(attempt).count() }
    }
    var status = status
    status["binding"] = ["name": .string(result.binding)]
    status[ChangeToken.field] = .string(token.text)
    let isRecent = last.map { attempt.now - $0 < Self.statusInterval && $0 <= attempt.now } ?? false
    // With generators, `refreshTime` is the start of the refresh interval, so it changes only with new values.
    let isNews =
      resource.generatesSecrets ? !result.hasKeptValues : !isRecent || !isUnchanged || result.hasChanged
    if isNews || last == nil { status["refreshTime"] = refreshTime }
    try self.status.write(result.condition, status)
    token.noteSynced()
    return result
  }

  private func deliver(_ sources: SourceReader.Result, keepsGenerated: Bool, isIntact: Bool) throws(Interruption)
    -> Delivery
  {
    let target = resource.target
    if sources.data.isEmpty {
      switch target.deletionPolicy {
      case .retain:
        return Delivery("SecretSynced", "secret retained due to DeletionPolicy=Retain", binding: binding)
      case .delete:
        guard target.creationPolicy == .owner else {
          throw .failed(.deleting, "deletionPolicy Delete needs creationPolicy Owner: the Secret belongs to nobody")
        }
        try writer.delete()
        return Delivery("SecretDeleted", "secret deleted due to DeletionPolicy=Delete", binding: binding)
      case .merge: break
      }
    }
    let rendering = try ContentRendering(resource, object, attempt)
    let fresh = try rendering.render(sources.data)
    try fresh.missing.check(
      fresh.data.mapValues(\.bytes), against: writer.name, reason: SyncFailure.Step.writing.rawValue, attempt)
    let values = KeptValues(sources: sources, rendering: rendering, key: key)
    var kept: SecretContents?
    if keepsGenerated, !sources.irreplaceable.isEmpty {
      let (live, record) = try writer.written(binding: binding)
      kept = try values.contents(insteadOf: fresh, live: live, record, hasTemplate: target.template != nil)
    }
    var contents = kept ?? fresh
    let history = self.history(of: sources, hasKeptValues: kept != nil)
    contents = try rendering.stabilized(contents, of: sources, history, key: key)
    var record = GenerationRecord(sources, written: contents.data, now: attempt.now)
    if target.template != nil, !sources.irreplaceable.isEmpty, sources.data.count > sources.irreplaceable.count {
      record.reads = values.reads(of: contents)
    }
    if !record.credentials.isEmpty || !record.reads.isEmpty {
      contents.annotations[GenerationRecord.annotation(of: resource)] = record.text
    }
    var delivery = Delivery("SecretSynced", "secret synced", binding: target.name)
    delivery.hasKeptValues = kept != nil
    delivery.hasNewCredentials = sources.credentials.contains { !$0.isRepeatable && !$0.isIrreplaceable }
    let replaced = lastRecord
    switch try writer.write(contents, stored: record.credentials.isEmpty ? nil : record.stored) {
    case .ignore: delivery.binding = ""
    case .awaitCreation:
      delivery = Delivery(Self.missingReason, "secret will not be created due to CreationPolicy=Merge", binding: "")
    case .keep:
      if record.credentials.contains(where: { $0.end != nil }) {
        throw .failed(.writing, "the Secret is immutable, so its credential cannot be replaced: delete the Secret")
      }
    case .create, .replace: delivery.hasChanged = true
    }
    if !delivery.binding.isEmpty {
      let hash = DataHash.ofData(contents.data)
      if attempt.memory.deliveredData == hash { attempt.noteRepairOnly() }
      attempt.memory.deliveredData = hash
      if delivery.hasChanged, let replaced { noteReplaced(replaced, by: sources, in: fresh) }
      attempt.noteDelivery(isUndisturbed: isUnchanged && isIntact) { path in
        fresh.keys(madeFrom: sources.origins.filter { $0.paths.contains(path) }.flatMap(\.keys))
      }
      try writer.origin.confirm(writer.name)
    }
    if !delivery.hasChanged { try attempt.revokeUndelivered() }
    if delivery.hasChanged, let renewal = record.renewal { attempt.lookAgain(at: renewal) }
    return delivery
  }

  private func noteReplaced(_ record: GenerationRecord, by sources: SourceReader.Result, in contents: SecretContents) {
    // An edit may have moved the resource, and another server would call a lease ended.
    let isOnSameServer = isUnchanged || record.credentials.map(\.token) == sources.credentials.map(\.token)
    let isAligned = record.credentials.count == sources.credentials.count
    for (index, (old, end)) in zip(record.credentials, record.ends).enumerated() {
      let (kind, id): (ValueSource.Kind, String) = old.lease.isEmpty ? (.certificate, old.serial) : (.lease, old.lease)
      guard !id.isEmpty, !sources.credentials.contains(where: { [$0.lease, $0.serial].contains(id) }) else { continue }
      attempt.noteReplaced(
        ValueSource(kind, isOnSameServer ? id : ""), end: end,
        keys: isAligned ? contents.keys(madeFrom: sources.keysOfCredentials[index]) : .all)
    }
  }

  private var lastRecord: GenerationRecord? {
    resource.generatesSecrets
      ? attempt.object(.secret, writer.name).flatMap { GenerationRecord(in: $0, of: resource) } : nil
  }

  private func history(of sources: SourceReader.Result, hasKeptValues: Bool) -> StableRendering.History {
    if !sources.irreplaceable.isEmpty, !hasKeptValues { return .replaced }
    if !sources.credentials.allSatisfy({ $0.isRepeatable || $0.isIrreplaceable }) { return .replaced }
    guard !sources.credentials.isEmpty else {
      return isUnchanged && (resource.followsStores || resource.stores.isEmpty) ? .followed : .unknown
    }
    // Equal credentials and equal data from the stores mean that the template has had the same inputs.
    let last = lastRecord
    let isSame = last?.credentials == sources.credentials && last?.stored == DataHash.ofData(sources.stored)
    return isUnchanged && isSame ? .followed : .unknown
  }
}
