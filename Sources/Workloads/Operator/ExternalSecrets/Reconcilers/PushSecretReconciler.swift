internal import JSONText
package import KubernetesClient
internal import Primitives
package import Reconciliation
internal import ResourceDefinitions
internal import SecretMemory

/// Writes a Secret of the cluster to stores.
package struct PushSecretReconciler: Reconciler {
  private static let ready: Condition = Condition("Ready", true, reason: "Synced", "PushSecret synced successfully")

  package let type = ResourceType.pushSecret
  private let selection: StoreSelection
  private let key: ContentDigestKey

  package init(_ selection: StoreSelection, key: ContentDigestKey) {
    self.selection = selection
    self.key = key
  }

  package func reconcile(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) -> AttemptOutcome {
    do throws(Interruption) {
      let push = try checked { () throws(SyncFailure) in try PushSecret(object) }
      let namesCoffer = try ControllerClass.all(of: object, type, attempt).contains(.coffer)
      let stores = self.stores(push, attempt) { selection.serves($0, namesCoffer: namesCoffer) }
      if object.isBeingDeleted {
        if push.deletesFromStore { try PushCleanup(object, attempt, selection).delete(synced(object), declared: []) }
        _ = try attempt.setFinalizer(Finalizers.pushSecret, false, type, object)
        return AttemptOutcome(.never)
      }
      let object = try attempt.setFinalizer(Finalizers.pushSecret, push.deletesFromStore, type, object)
      return try sync(push, stores, object, attempt)
    } catch {
      if let outcome = ResourceStatus.outcomeWithoutStatus(error) { return outcome }
      try attempt.report(ObjectEvent(isWarning: true, reason: "Errored", message: error.description))
      if !object.isBeingDeleted {
        try ResourceStatus(type: type, object: object, attempt: attempt).write(
          Condition("Ready", false, reason: "Errored", error.description))
      }
      return ResourceStatus.outcome(error)
    }
  }

  private func sync(
    _ push: PushSecret, _ stores: [StoreReference], _ object: KubernetesObject, _ attempt: Attempt
  ) throws(Interruption) -> AttemptOutcome {
    for store in push.stores {
      guard let name = store.name, !stores.contains(StoreReference(kind: store.kind, name: name)) else { continue }
      let reference = StoreReference(kind: store.kind, name: name)
      throw attempt.object(reference.type, reference.objectName(from: push.name.namespace)) == nil
        ? .missingStore("the store \"\(name)\" does not exist")
        : .wrongStore("the store \"\(name)\" belongs to another operator: give it a PushSecret of its own")
    }
    // Its selectors match no store yet.
    if stores.isEmpty, !push.stores.isEmpty, self.synced(object).isEmpty { return AttemptOutcome(.never) }
    let token = try ChangeToken(type, object, attempt)
    let resolver = StoreResolver(attempt: attempt, selection: selection)
    if token.isUnchanged, let pause = try pauseOfGenerator(push, object, attempt, resolver) { return pause }
    var source = PushedData(push: push, attempt: attempt, resolver: resolver)
    let data = try attempt.revokingOnFailure { () throws(Interruption) in try source.read(for: object) }
    var synced = JSONObject()
    let digest = source.varyingInputs?.digest(key)
    let inputs = source.varyingInputs.map { JSONValue.string($0.digest(key) + $0.forceSync) }
    let record = push.onlyIfAbsent ? nil : record(source.credential, attempt) ?? inputs.map { ["inputs": $0] }
    var declared: [PushCleanup.Declared] = []
    for store in stores {
      let writer = RemoteWriter(attempt: attempt, store: try resolver.access(store, for: push.name.namespace))
      // A template with a salt or a random value would add a version at each sync.
      let last = self.synced(object)[store.statusKey]?.objectValue?.members.first?.value["metadata"]?["inputs"]
      // A stored digest can lack `force-sync`.
      let isSame = inputs == last || (token.isUnchanged && digest == last?.stringValue)
      let keepsValues = push.onlyIfAbsent || (inputs != nil && isSame)
      let entries = try attempt.revokingOnFailure { () throws(Interruption) in
        try write(data, of: push, to: store, onlyIfAbsent: keepsValues, writer, resolver)
      }
      // A store can have the credential from now on.
      attempt.keepCredentials()
      declared += entries.map { PushCleanup.Declared(entry: $0, writer: writer) }
      synced[store.statusKey] = .object(
        JSONObject(
          entries.map { entry in
            var status = entry.status
            status["metadata"] = record
            return (entry.statusKey, JSONValue.object(status))
          }))
    }
    if push.deletesFromStore {
      try PushCleanup(object, attempt, selection).delete(Self.removed(self.synced(object), synced), declared: declared)
    }
    // A merge patch removes only members that are null.
    var patch = synced
    for store in self.synced(object).members {
      guard var entries = synced[store.name]?.objectValue else {
        patch[store.name] = .null
        continue
      }
      for name in store.value.objectValue?.names ?? [] where entries[name] == nil { entries[name] = .null }
      patch[store.name] = .object(entries)
    }
    var status: JSONObject = [ChangeToken.field: .string(token.text)]
    if self.synced(object) != synced || push.generatesData {
      status["syncedPushSecrets"] = .object(patch)
      status["refreshTime"] = .string(Timestamp(seconds: attempt.now.seconds).rfc3339)
    }
    try ResourceStatus(type: type, object: object, attempt: attempt).write(Self.ready, status)
    token.noteSynced()
    if push.refreshInterval > .zero { attempt.lookAgain(after: push.refreshInterval) }
    return attempt.refreshed(every: Attempt.defaultInterval)
  }

  /// Returns all entries for this store.
  private func write(
    _ data: SecretData, of push: PushSecret, to store: StoreReference, onlyIfAbsent: Bool, _ writer: RemoteWriter,
    _ resolver: StoreResolver
  ) throws(Interruption) -> [PushEntry] {
    var entries = push.data
    for bulk in push.dataTo where selects(bulk, store, push.name.namespace, writer.attempt) {
      let expanded = try checked { () throws(SyncFailure) in try bulk.expanded(data, resolver.budget) }
      let isTwice = expanded.entries.contains { new in entries.contains { $0.remoteKey == new.remoteKey } }
      if isTwice { throw .failed(.reading, "two entries of data and dataTo write the same secret of the store") }
      try writer.push(expanded.entries, of: expanded.data, onlyIfAbsent: onlyIfAbsent)
      entries += expanded.entries
    }
    try writer.push(push.data, of: data, onlyIfAbsent: onlyIfAbsent)
    return entries
  }

  // MARK: Stores

  /// The stores of this operator that the resource names or selects.
  private func stores(_ push: PushSecret, _ attempt: Attempt, where isServed: (KubernetesObject) -> Bool)
    -> [StoreReference]
  {
    push.stores.flatMap { store -> [StoreReference] in
      if let name = store.name {
        let reference = StoreReference(kind: store.kind, name: name)
        let object = attempt.object(reference.type, reference.objectName(from: push.name.namespace))
        return object.map(isServed) == true ? [reference] : []
      }
      let type = StoreReference(kind: store.kind, name: "").type
      return attempt.objects(type, namespace: store.kind == .cluster ? "" : push.name.namespace)
        .filter { isServed($0) && store.selector?.matches($0.labels) == true }
        .map { StoreReference(kind: store.kind, name: $0.name.name) }.sorted { $0.name < $1.name }
    }
  }

  private func selects(
    _ bulk: BulkPush, _ store: StoreReference, _ namespace: String, _ attempt: Attempt
  ) -> Bool {
    bulk.selects(store) { attempt.object(store.type, store.objectName(from: namespace))?.labels ?? [:] }
  }

  // MARK: Generators

  /// The time until a generator makes the next data; nil if that is now. Other sources are read each time.
  private func pauseOfGenerator(
    _ push: PushSecret, _ object: KubernetesObject, _ attempt: Attempt, _ resolver: StoreResolver
  ) throws(Interruption) -> AttemptOutcome? {
    guard case .generator(let reference) = push.source,
      var last = object.status.text("refreshTime").flatMap({ Timestamp(rfc3339: $0) })
    else { return nil }
    // The clock was set back. The interval begins anew.
    if last > attempt.now + .minutes(1) { last = Timestamp(seconds: attempt.now.seconds) }
    if push.refreshInterval > .zero {
      guard last + push.refreshInterval > attempt.now else { return nil }
      attempt.lookAgain(at: last + push.refreshInterval)
    }
    let generator = try reference.resolved(for: object.name.namespace, attempt)
    if generator.isForVault, !push.onlyIfAbsent, try hasEnded(generator, object, attempt, resolver) { return nil }
    // A failure is not a reason to generate another value.
    try ResourceStatus(type: type, object: object, attempt: attempt).write(
      Self.ready, ["refreshTime": .string(last.rfc3339)])
    return attempt.refreshed(every: Attempt.defaultInterval)
  }

  /// What the status tells about a credential, as `metadata` of each entry. No other member takes it.
  private func record(_ credential: CurrentCredential?, _ attempt: Attempt) -> JSONValue? {
    guard let credential else { return nil }
    let renewal = GenerationRecord.renewal(of: [credential], now: attempt.now)
    if let renewal { attempt.lookAgain(at: renewal) }
    return ["credential": .string(JSONText(credential.json).string), "renewal": .string(renewal?.rfc3339 ?? "")]
  }

  private func hasEnded(
    _ reference: GeneratorReference, _ object: KubernetesObject, _ attempt: Attempt, _ resolver: StoreResolver
  ) throws(Interruption) -> Bool {
    let request = try GeneratorReader(attempt: attempt, resolver: resolver).request(
      reference, namespace: object.name.namespace)
    let record = synced(object).members.first?.value.objectValue?.members.first?.value["metadata"]
    guard let known = record?["credential"]?.stringValue.flatMap({ try? JSONParser.parse($0) }) else {
      // The status names no credential. It may have a lease that ends with the login.
      _ = try attempt.logIn(request.login)
      return false
    }
    if let renewal = record?["renewal"]?.stringValue.flatMap({ Timestamp(rfc3339: $0) }) {
      if renewal <= attempt.now { return true }
      attempt.lookAgain(at: renewal)
    }
    if case .ended = try attempt.inspect(CurrentCredential(json: known), of: request) { return true }
    return false
  }

  // MARK: Deletion

  private func synced(_ object: KubernetesObject) -> JSONObject {
    object.status["syncedPushSecrets"]?.objectValue ?? [:]
  }

  /// What was pushed before and no longer is.
  private static func removed(_ old: JSONObject, _ new: JSONObject) -> JSONObject {
    JSONObject(
      old.members.map { store in
        let kept = new[store.name]?.objectValue
        let entries = (store.value.objectValue ?? [:]).members.filter { kept?[$0.name] == nil }
        return (store.name, .object(JSONObject(members: entries)))
      })
  }
}
