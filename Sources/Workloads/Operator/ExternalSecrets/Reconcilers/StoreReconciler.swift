internal import JSONText
package import KubernetesClient
internal import Primitives
package import Reconciliation
internal import ResourceDefinitions

/// Checks the login of a SecretStore or ClusterSecretStore. All that use the store share it.
package struct StoreReconciler: Reconciler {
  private static let checkInterval = TimeSpan.hours(1)

  package let type: ResourceType
  private let selection: StoreSelection

  package init(isCluster: Bool, _ selection: StoreSelection) {
    type = isCluster ? .clusterSecretStore : .secretStore
    self.selection = selection
  }

  package func reconcile(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) -> AttemptOutcome {
    if object.isBeingDeleted { return try release(object, attempt) }
    let status = ResourceStatus(type: type, object: object, attempt: attempt)
    var message = "unable to create client"
    do throws(Interruption) {
      let store = try checked { () throws(SyncFailure) in try SecretStore(object) }
      let provider = try checked { () throws(SyncFailure) in try store.vault() }
      // Such a store has a login for each namespace, so there is none to check.
      if store.reference.kind == .namespaced || !provider.dependsOnUser {
        let access = try StoreResolver(attempt: attempt, selection: selection).access(
          store, for: object.name.namespace)
        if case .token = access.login.method { message = "unable to validate store" }
        _ = try attempt.send(ServerRequest(access.login, "GET", "auth/token/lookup-self"))
      }
      try status.write(Condition("Ready", true, reason: "Valid", "store validated"), ["capabilities": "ReadWrite"])
      return AttemptOutcome(.after(attempt.within(store.refreshInterval ?? Self.checkInterval)))
    } catch {
      if let outcome = ResourceStatus.outcomeWithoutStatus(error) { return outcome }
      // The login failed before the server saw the token.
      if case .failed = error { message = "unable to create client" }
      if case .server(.configuration) = error { message = "unable to create client" }
      try attempt.report(ObjectEvent(isWarning: true, reason: "InvalidProviderConfig", message: error.description))
      try status.write(Condition("Ready", false, reason: "InvalidProviderConfig", message))
      return ResourceStatus.outcome(error)
    }
  }

  /// The finalizer keeps a store for as long as a PushSecret needs it to delete its secrets.
  private func release(_ store: KubernetesObject, _ attempt: Attempt) throws(Interruption) -> AttemptOutcome {
    guard store.finalizers.contains(Finalizers.store) else { return AttemptOutcome(.never) }
    let reference = StoreReference(kind: type.isNamespaced ? .namespaced : .cluster, name: store.name.name)
    let namespaces =
      type.isNamespaced ? [store.name.namespace] : attempt.objects(.namespace, namespace: "").map(\.name.name)
    let user = namespaces.lazy.flatMap { attempt.objects(.pushSecret, namespace: $0) }.first { push in
      push.finalizers.contains(Finalizers.pushSecret) && push.status["syncedPushSecrets"]?[reference.statusKey] != nil
    }
    guard let user else {
      _ = try attempt.setFinalizer(Finalizers.store, false, type, store)
      return AttemptOutcome(.never)
    }
    let message = "the store stays until the PushSecret \(user.name) is deleted, which removes its secrets through it"
    try attempt.report(ObjectEvent(isWarning: true, reason: "DeletionWaits", message: message))
    // The deletion of the PushSecret starts the next attempt.
    _ = attempt.object(.pushSecret, user.name)
    return AttemptOutcome(.after(.seconds(30)))
  }
}
