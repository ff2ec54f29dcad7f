internal import JSONText
package import KubernetesClient
internal import Primitives
package import Reconciliation
internal import SecretMemory

/// Keeps the Secret of an ExternalSecret in sync with its stores.
package struct ExternalSecretReconciler: Reconciler {
  /// How long `status.refreshTime` can be outdated, if nothing changed. Each update is a request.
  private static let statusInterval = TimeSpan.minutes(10)
  /// How late a Secret is noticed that somebody else has to create.
  private static let longestWait = TimeSpan.minutes(1)

  package let type = ResourceType.externalSecret
  private let selection: StoreSelection

  package init(_ selection: StoreSelection) { self.selection = selection }

  package func reconcile(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) -> Outcome {
    if object.isBeingDeleted {
      // The Secret has an owner reference, so the cluster deletes it.
      _ = try attempt.setFinalizer(SecretNames.finalizer, false, type, object)
      return Outcome(.never)
    }
    do throws(Interruption) {
      let resource = try checked { () throws(SyncFailure) in try ExternalSecret(object) }
      guard serves(resource, attempt) else { return Outcome(.never) }
      return try sync(resource, object, attempt)
    } catch { return try fail(error, object, attempt) }
  }

  /// A resource that uses a store or generator of another operator belongs to that one. Missing stores can be
  /// anybody's.
  private func serves(_ resource: ExternalSecret, _ attempt: Attempt) -> Bool {
    let hasForeignStore = resource.stores.contains { store in
      attempt.object(store.type, store.objectName(from: resource.name.namespace)).map { !selection.serves($0) } ?? false
    }
    let hasForeignGenerator = resource.dataFrom.contains { source in
      guard case .generator(let generator) = source.source else { return false }
      // These generators name no controller, so a resource with them alone is that of any other operator that runs.
      if generator.isLocal { return resource.stores.isEmpty && !selection.serves(controller: "") }
      return !generator.isForVault
    }
    return !hasForeignStore && !hasForeignGenerator
  }

  private func sync(
    _ resource: ExternalSecret, _ object: KubernetesObject, _ attempt: Attempt
  ) throws(Interruption) -> Outcome {
    let token = ChangeToken.token(of: object, ignoring: ObjectChange.isIgnored)
    let writer = SecretWriter(resource: resource, attempt: attempt)
    let binding = object.status.object("binding")?.text("name") ?? ""
    let last = object.status.text("refreshTime").flatMap { Timestamp(rfc3339: $0) }
    let isUnchanged = object.status.text("syncedResourceVersion") == token
    let ready = object.condition("Ready")
    let isSynced = ready?.status == .yes && ready?.reason != "SecretMissing"
    let resolver = StoreResolver(attempt: attempt, selection: selection)
    let areValid = try credentialsAreValid(resource, attempt, resolver)
    let isIntact: Bool
    do throws(Interruption) { isIntact = try writer.isIntact(wasWritten: !binding.isEmpty) } catch {
      // After a failure in the status, the next attempt would refresh, and so replace what was generated.
      guard case .kubernetes = error, isSynced else { throw error }
      return Outcome(.retry(error.description))
    }
    let state = RefreshDecision.State(
      lastRefresh: isSynced && areValid ? last : nil, isUnchanged: isUnchanged, isSecretIntact: isIntact)
    if case .wait(let span) = RefreshDecision.decide(resource, state, now: attempt.now) {
      return Outcome(span.map { .after($0) } ?? .never)
    }

    let data = try attempt.revokingOnFailure { () throws(Interruption) in
      try SourceReader(resource, attempt, resolver).read()
    }
    let result = try deliver(data, resource, object, binding: binding, writer)
    try writer.deleteFormer(binding)
    if !state.isSecretIntact, isUnchanged, result.hasChanged { attempt.reportRepairedDrift() }
    var status: JSONObject = ["binding": ["name": .string(result.binding)], "syncedResourceVersion": .string(token)]
    let isRecent = last.map { attempt.now - $0 < Self.statusInterval } ?? false
    if !isRecent || !isUnchanged || result.hasChanged || resource.generatesSecrets {
      status["refreshTime"] = .string(Timestamp(seconds: attempt.now.seconds).rfc3339)
    }
    try ResourceStatus(type: type, object: object, attempt: attempt).write(result.condition, status)
    return next(resource, awaitsSecret: result.condition.reason == "SecretMissing", attempt)
  }

  /// Generated credentials end with the token that made them. So the operator keeps it alive, also after its own
  /// restart, and replaces them when it had to log in again.
  private func credentialsAreValid(
    _ resource: ExternalSecret, _ attempt: Attempt, _ resolver: StoreResolver
  ) throws(Interruption) -> Bool {
    if !resource.generatesSecrets || resource.refreshPolicy != .periodic { return true }
    var tokens: [String] = []
    for source in resource.dataFrom {
      guard case .generator(let reference) = source.source, reference.isForVault else { continue }
      do throws(Interruption) {
        let generator = GeneratorReader(attempt: attempt, resolver: resolver)
        tokens.append(try attempt.logIn(try generator.request(reference, namespace: resource.name.namespace).login))
      } catch {
        if case .suspended = error { throw error }
        // Nothing says that they ended.
        return true
      }
    }
    let last = attempt.memory["tokens"]
    attempt.memory["tokens"] = CompoundKey.of(tokens)
    return last == nil || last == attempt.memory["tokens"]
  }

  private struct Delivery {
    var binding: String
    var condition: Condition
    var hasChanged = false

    init(_ reason: String, _ message: String, binding: String, hasChanged: Bool = false) {
      self.binding = binding
      self.hasChanged = hasChanged
      condition = Condition("Ready", true, reason: reason, message)
    }
  }

  private func deliver(
    _ data: SecretData, _ resource: ExternalSecret, _ object: KubernetesObject, binding: String,
    _ writer: SecretWriter
  ) throws(Interruption) -> Delivery {
    let target = resource.target
    if data.isEmpty {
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
    switch try writer.write(try contents(data, resource, object, writer.attempt)) {
    case .ignore: return Delivery("SecretSynced", "secret synced", binding: "")
    case .awaitCreation:
      return Delivery("SecretMissing", "secret will not be created due to CreationPolicy=Merge", binding: "")
    case .keep: return Delivery("SecretSynced", "secret synced", binding: target.name)
    case .create, .replace: return Delivery("SecretSynced", "secret synced", binding: target.name, hasChanged: true)
    }
  }

  private func contents(
    _ data: SecretData, _ resource: ExternalSecret, _ object: KubernetesObject, _ attempt: Attempt
  ) throws(Interruption) -> SecretContents {
    guard let template = resource.target.template else {
      return SecretContents(data, copying: object, except: ObjectChange.isIgnored)
    }
    return try attempt.revokingOnFailure { () throws(Interruption) in
      try TemplateFiles.render(template, data, namespace: object.name.namespace, attempt)
    }
  }

  private func next(_ resource: ExternalSecret, awaitsSecret: Bool, _ attempt: Attempt) -> Outcome {
    // Secrets without the label of this operator are not watched.
    if awaitsSecret { return Outcome(.after(min(max(resource.refreshInterval, .seconds(5)), Self.longestWait))) }
    guard resource.refreshPolicy == .periodic, resource.refreshInterval > .zero else { return Outcome(.never) }
    // Events tell only about the secrets that were read.
    if resource.generatesSecrets || resource.searchesStores || resource.syncWindows != nil {
      return Outcome(.after(resource.refreshInterval))
    }
    return Outcome(.refresh(attempt.spread(resource.refreshInterval, percent: 5)))
  }

  // MARK: Errors

  private func fail(
    _ error: Interruption, _ object: KubernetesObject, _ attempt: Attempt
  ) throws(Interruption) -> Outcome {
    if let outcome = try ResourceStatus.outcomeWithoutStatus(error) { return outcome }
    try attempt.report(ObjectEvent(isWarning: true, reason: "UpdateFailed", message: error.description))
    let isFirst = object.status.text("refreshTime") == nil
    var status: JSONObject = [:]
    if object.status["binding"] == nil { status["binding"] = ["name": ""] }
    try ResourceStatus(type: type, object: object, attempt: attempt).write(
      Self.condition(error, isFirst: isFirst, storeIsReady: storesAreReady(object, attempt)), status)
    return ResourceStatus.outcome(error)
  }

  /// Before the first sync, a store that is not there yet is no failure: tools would otherwise abort a release that
  /// creates both.
  private static func condition(_ error: Interruption, isFirst: Bool, storeIsReady: Bool) -> Condition {
    let reason = "SecretSyncedError"
    var step = SyncFailure.Step.reading
    switch error {
    case .failed(Interruption.wrongStoreReason, let text): return Condition("Ready", false, reason: reason, text)
    case .failed(Interruption.missingStoreReason, let text) where isFirst:
      return Condition("Ready", .unknown, reason: reason, text)
    case .server where isFirst && !storeIsReady: return Condition("Ready", .unknown, reason: reason, error.description)
    case .failed(let name, _): step = SyncFailure.Step(rawValue: name) ?? .reading
    case .kubernetes: step = .writing
    case .server, .suspended: break
    }
    return Condition("Ready", false, reason: reason, step.rawValue)
  }

  private func storesAreReady(_ object: KubernetesObject, _ attempt: Attempt) -> Bool {
    guard let resource = try? ExternalSecret(object) else { return true }
    return resource.stores.allSatisfy { store in
      attempt.object(store.type, store.objectName(from: object.name.namespace))?.condition("Ready")?.status == .yes
    }
  }
}
