internal import JSONText
package import KubernetesClient
internal import Primitives
package import Reconciliation
internal import ResourceDefinitions

/// Keeps the Secret of an ExternalSecret in sync with its stores.
package struct ExternalSecretReconciler: Reconciler {
  package let type = ResourceType.externalSecret
  private let selection: StoreSelection
  private let key: ContentDigestKey

  package init(_ selection: StoreSelection, key: ContentDigestKey) {
    self.selection = selection
    self.key = key
  }

  package func reconcile(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) -> AttemptOutcome {
    if object.isBeingDeleted {
      // The Secret has an owner reference, so the cluster deletes it.
      _ = try attempt.setFinalizer(Finalizers.externalSecret, false, type, object)
      return AttemptOutcome(.never)
    }
    let resource: ExternalSecret
    do throws(Interruption) { resource = try checked { () throws(SyncFailure) in try ExternalSecret(object) } } catch {
      return try fail(error, object, attempt)
    }
    let restart = ExternalSecretRestart(resource, object, key: key, attempt)
    let outcome = try sync(resource, object, attempt)
    let resolver = StoreResolver(attempt: attempt, selection: selection)
    let credentials = GeneratedCredentials(resource: resource, attempt: attempt, resolver: resolver)
    let isReady = (attempt.written[ObjectKey(type, object.name)] ?? object).condition("Ready")?.status == .yes
    do throws(Interruption) {
      try restart.follow(isWorking: isReady && outcome.hasSucceeded, request: credentials.request(thatMade:))
    } catch {
      return ResourceStatus.outcomeWithoutStatus(error) ?? ResourceStatus.outcome(error)
    }
    return outcome
  }

  private func sync(_ resource: ExternalSecret, _ object: KubernetesObject, _ attempt: Attempt) throws(Interruption)
    -> AttemptOutcome
  {
    do throws(Interruption) {
      let resource = try resource.resolved { reference throws(Interruption) in
        try reference.resolved(for: object.name.namespace, attempt)
      }
      if let other = resource.generators.first(where: { !$0.isLocal && !$0.isForVault }) {
        _ = try fail(.unsupported(other.refusal), object, attempt)
        // Only an edit helps.
        return AttemptOutcome(.never)
      }
      let token = try ChangeToken(type, object, attempt)
      return try ExternalSecretSync(resource, object, token: token, key: key, attempt, selection).run()
    } catch { return try fail(error, object, attempt) }
  }

  // MARK: Errors

  private func fail(
    _ error: Interruption, _ object: KubernetesObject, _ attempt: Attempt
  ) throws(Interruption) -> AttemptOutcome {
    if let outcome = ResourceStatus.outcomeWithoutStatus(error) { return outcome }
    try attempt.report(ObjectEvent(isWarning: true, reason: "UpdateFailed", message: error.description))
    let isFirst = object.status.text("refreshTime") == nil
    var status: JSONObject = [:]
    if object.status["binding"] == nil { status["binding"] = ["name": ""] }
    try ResourceStatus(type: type, object: object, attempt: attempt).write(
      Self.condition(error, isFirst: isFirst, storeIsReady: storesAreReady(object, attempt)), status)
    return ResourceStatus.outcome(error)
  }

  /// Before the first sync, a store that is not there yet is not a failure: tools would otherwise abort a release that
  /// creates both.
  private static func condition(_ error: Interruption, isFirst: Bool, storeIsReady: Bool) -> Condition {
    let reason = "SecretSyncedError"
    var step = SyncFailure.Step.reading
    switch error {
    case .failed(SecretOrigin.frozenReason, let text):
      return Condition("Ready", false, reason: SecretOrigin.frozenReason, text)
    case .failed(Interruption.wrongStoreReason, let text), .failed(Interruption.unsupportedReason, let text):
      return Condition("Ready", false, reason: reason, text)
    case .failed(Interruption.missingStoreReason, let text) where isFirst:
      return Condition("Ready", .unknown, reason: reason, text)
    case .server where isFirst && !storeIsReady: return Condition("Ready", .unknown, reason: reason, error.description)
    case .failed(let name, _): step = SyncFailure.Step(rawValue: name) ?? .reading
    case .kubernetes: step = .writing
    case .server: break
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
