internal import JSONText
package import KubernetesClient
internal import Primitives
package import Reconciliation

/// Writes a Secret of the cluster to stores.
package struct PushSecretReconciler: Reconciler {
  private static let finalizer = "pushsecret.externalsecrets.io/finalizer"

  package let type = ResourceType.pushSecret
  private let selection: StoreSelection

  package init(_ selection: StoreSelection) { self.selection = selection }

  package func reconcile(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) -> Outcome {
    do throws(Interruption) {
      let push = try checked { () throws(SyncFailure) in try PushSecret(object) }
      let stores = self.stores(push, attempt)
      // Without a store of this operator, the object belongs to another one.
      if stores.isEmpty && !push.stores.isEmpty && object.status["syncedPushSecrets"] == nil
        && !isMissingStore(push, attempt)
      {
        return Outcome(.never)
      }
      if object.isBeingDeleted {
        if push.deletesFromStore { try deleteAll(object, attempt) }
        _ = try attempt.setFinalizer(Self.finalizer, false, type, object)
        return Outcome(.never)
      }
      let object = try attempt.setFinalizer(Self.finalizer, push.deletesFromStore, type, object)
      return try sync(push, stores, object, attempt)
    } catch {
      if let outcome = try ResourceStatus.outcomeWithoutStatus(error) { return outcome }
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
  ) throws(Interruption) -> Outcome {
    if let missing = push.stores.compactMap(\.name).first(where: { name in !stores.contains { $0.name == name } }) {
      throw .missingStore("the store \"\(missing)\" does not exist")
    }
    let resolver = StoreResolver(attempt: attempt, selection: selection)
    if let pause = pauseOfGenerator(push, object, attempt) { return pause }
    let data = try attempt.revokingOnFailure { () throws(Interruption) in
      try PushedData(push: push, attempt: attempt, resolver: resolver).read()
    }
    var synced = JSONObject()
    for store in stores {
      let writer = RemoteWriter(attempt: attempt, store: try resolver.access(store, for: push.name.namespace))
      var entries = push.data
      for bulk in push.dataTo where selects(bulk, store, push.name.namespace, attempt) {
        let expanded = try checked { () throws(SyncFailure) in try bulk.expanded(data, resolver.budget) }
        let isTwice = expanded.entries.contains { new in entries.contains { $0.remoteKey == new.remoteKey } }
        if isTwice { throw .failed(.reading, "two entries of data and dataTo write the same secret of the store") }
        try writer.push(expanded.entries, of: expanded.data, onlyIfAbsent: push.onlyIfAbsent)
        entries += expanded.entries
      }
      try writer.push(push.data, of: data, onlyIfAbsent: push.onlyIfAbsent)
      synced[store.statusKey] = .object(JSONObject(entries.map { ($0.statusKey, JSONValue.object($0.status)) }))
    }
    if push.deletesFromStore { try delete(Self.removed(self.synced(object), synced), object, attempt) }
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
    var status: JSONObject = [
      "syncedResourceVersion": .string(ChangeToken.token(of: object, ignoring: ObjectChange.isIgnored))
    ]
    if self.synced(object) != synced || push.generatesData {
      status["syncedPushSecrets"] = .object(patch)
      status["refreshTime"] = .string(Timestamp(seconds: attempt.now.seconds).rfc3339)
    }
    try ResourceStatus(type: type, object: object, attempt: attempt).write(
      Condition("Ready", true, reason: "Synced", "PushSecret synced successfully"), status)
    return Outcome(push.refreshInterval > .zero ? .after(push.refreshInterval) : .never)
  }

  // MARK: Stores

  /// The stores of this operator that the resource names or selects.
  private func stores(_ push: PushSecret, _ attempt: Attempt) -> [StoreReference] {
    push.stores.flatMap { store -> [StoreReference] in
      if let name = store.name {
        let reference = StoreReference(kind: store.kind, name: name)
        let object = attempt.object(reference.type, reference.objectName(from: push.name.namespace))
        return object.map(selection.serves) == true ? [reference] : []
      }
      let type = StoreReference(kind: store.kind, name: "").type
      return attempt.objects(type, namespace: store.kind == .cluster ? "" : push.name.namespace)
        .filter { selection.serves($0) && store.selector?.matches($0.labels) == true }
        .map { StoreReference(kind: store.kind, name: $0.name.name) }.sorted { $0.name < $1.name }
    }
  }

  private func selects(
    _ bulk: BulkPush, _ store: StoreReference, _ namespace: String, _ attempt: Attempt
  ) -> Bool {
    bulk.selects(store) { attempt.object(store.type, store.objectName(from: namespace))?.labels ?? [:] }
  }

  private func isMissingStore(_ push: PushSecret, _ attempt: Attempt) -> Bool {
    push.stores.contains { store in
      guard let name = store.name else { return false }
      let reference = StoreReference(kind: store.kind, name: name)
      return attempt.object(reference.type, reference.objectName(from: push.name.namespace)) == nil
    }
  }

  /// The time until a generator makes the next data; nil if that is now. Other sources are read each time.
  private func pauseOfGenerator(_ push: PushSecret, _ object: KubernetesObject, _ attempt: Attempt) -> Outcome? {
    guard push.generatesData, object.condition("Ready")?.status == .yes,
      object.status.text("syncedResourceVersion") == ChangeToken.token(of: object, ignoring: ObjectChange.isIgnored),
      let last = object.status.text("refreshTime").flatMap({ Timestamp(rfc3339: $0) })
    else { return nil }
    guard push.refreshInterval > .zero else { return Outcome(.never) }
    let due = last + push.refreshInterval
    return due > attempt.now ? Outcome(.after(due - attempt.now)) : nil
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

  /// Without its store, or the account or Secret for the login, nobody can delete anything there. In a namespace that
  /// is being deleted, these can go first, and the resource would keep the namespace forever.
  private func deleteAll(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) {
    for store in synced(object).members {
      do throws(Interruption) { try delete([store.name: store.value], object, attempt) } catch {
        guard case .failed(_, let text) = error else { throw error }
        try attempt.report(
          ObjectEvent(isWarning: true, reason: "Errored", message: "the pushed secrets stay in the store: \(text)"))
      }
    }
  }

  private func delete(
    _ synced: JSONObject, _ object: KubernetesObject, _ attempt: Attempt
  ) throws(Interruption) {
    for store in synced.members {
      guard let reference = StoreReference(statusKey: store.name), store.value != .object([:]) else { continue }
      let access = try StoreResolver(attempt: attempt, selection: selection).access(
        reference, for: object.name.namespace)
      for entry in (store.value.objectValue ?? [:]).members {
        guard let entry = entry.value.objectValue, let pushed = try? PushEntry(entry) else { continue }
        try RemoteWriter(attempt: attempt, store: access).delete(pushed)
      }
    }
  }
}

extension StoreReference {
  /// The store's name in `status.syncedPushSecrets`.
  fileprivate var statusKey: String { "\(kind.rawValue)/\(name)" }

  fileprivate init?(statusKey: String) {
    let parts = statusKey.split(separator: "/", maxSplits: 1).map(String.init)
    guard parts.count == 2, let kind = Kind(rawValue: parts[0]) else { return nil }
    self.init(kind: kind, name: parts[1])
  }
}
