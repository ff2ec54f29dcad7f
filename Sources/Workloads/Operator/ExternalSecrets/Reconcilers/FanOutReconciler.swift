internal import JSONText
package import KubernetesClient
internal import Primitives
package import Reconciliation
internal import ResourceDefinitions

/// Creates the ExternalSecrets of a ClusterExternalSecret, or the PushSecrets of a ClusterPushSecret, in all namespaces
/// that match, and removes them elsewhere.
package struct FanOutReconciler: Reconciler {
  /// New namespaces and edits by hand are noticed this late. Without a change, this takes no requests.
  private static let interval = TimeSpan.seconds(10)
  private static let forceSync = "external-secrets.io/force-sync"

  package let type: ResourceType
  private let kind: FanOut.Kind
  private var childType: ResourceType { kind == .externalSecret ? .externalSecret : .pushSecret }

  package init(_ kind: FanOut.Kind) {
    self.kind = kind
    type = kind == .externalSecret ? .clusterExternalSecret : .clusterPushSecret
  }

  package func reconcile(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) -> AttemptOutcome {
    if kind == .externalSecret { try releaseFinalizers(of: object, attempt) }
    // The children have an owner reference, so the cluster deletes them.
    if object.isBeingDeleted { return AttemptOutcome(.never) }
    let status = ResourceStatus(type: type, object: object, attempt: attempt)
    do throws(Interruption) {
      let fanOut = try checked { () throws(SyncFailure) in try FanOut(kind, object) }
      try attempt.updateStatus(type, object, try spread(fanOut, object, attempt))
      return AttemptOutcome(.after(Self.interval))
    } catch {
      if let outcome = ResourceStatus.outcomeWithoutStatus(error) { return outcome }
      try attempt.report(ObjectEvent(isWarning: true, reason: "UpdateFailed", message: error.description))
      try status.write(Condition("Ready", false, reason: "UpdateFailed", error.description))
      return ResourceStatus.outcome(error)
    }
  }

  /// Those of the External Secrets Operator, which adds them again if it returns.
  private func releaseFinalizers(of object: KubernetesObject, _ attempt: Attempt) throws(Interruption) {
    for namespace in attempt.objects(.namespace, namespace: "") {
      do throws(Interruption) {
        _ = try attempt.setFinalizer(Finalizers.namespacePrefix + object.name.name, false, .namespace, namespace)
      } catch {
        guard case .kubernetes(let failure) = error, failure.status == 403 else { throw error }
        let message = "the namespace \(namespace.name) cannot be deleted: apply the operator's current rights, or run "
        try attempt.report(
          ObjectEvent(isWarning: true, reason: "UpdateFailed", message: message + "coffer kubernetes remove-finalizers")
        )
      }
    }
    _ = try attempt.setFinalizer(Finalizers.clusterExternalSecret, false, type, object)
  }

  /// - Returns: the status.
  private func spread(
    _ fanOut: FanOut, _ object: KubernetesObject, _ attempt: Attempt
  ) throws(Interruption) -> JSONObject {
    let nameMember = kind == .externalSecret ? "externalSecretName" : "pushSecretName"
    let formerName = object.status.text(nameMember) ?? fanOut.childName
    var provisioned: [String] = []
    var failed: [String] = []
    let namespaces = attempt.objects(.namespace, namespace: "").sorted { $0.name.name < $1.name.name }
    for namespace in namespaces where !namespace.isBeingDeleted {
      let name = namespace.name.name
      let isIncluded = fanOut.includes(namespace: name, labels: namespace.labels)
      if isIncluded {
        if try provide(fanOut, name, object, attempt) { provisioned.append(name) } else { failed.append(name) }
      }
      if !isIncluded || formerName != fanOut.childName { try remove(formerName, from: name, object, attempt) }
    }
    var condition: JSONObject = ["type": "Ready", "status": failed.isEmpty ? "True" : "False"]
    if !failed.isEmpty { condition["message"] = "one or more namespaces failed" }
    let former = object.status["conditions"]?.arrayValue?.first
    let isSame = former?["status"] == condition["status"]
    condition["lastTransitionTime"] =
      isSame ? former?["lastTransitionTime"] : .string(Timestamp(seconds: attempt.now.seconds).rfc3339)
    let reason = "\(kind == .externalSecret ? "external" : "push") secret already exists in namespace"
    let failures = failed.map { namespace -> JSONValue in
      ["namespace": .string(namespace), "reason": .string(reason)]
    }
    return [
      nameMember: .string(fanOut.childName), "provisionedNamespaces": .strings(provisioned),
      "failedNamespaces": failures.isEmpty ? .null : .array(failures), "conditions": [.object(condition)],
    ]
  }

  /// - Returns: false if somebody else's object has the name.
  private func provide(
    _ fanOut: FanOut, _ namespace: String, _ owner: KubernetesObject, _ attempt: Attempt
  ) throws(Interruption) -> Bool {
    let name = ObjectName(namespace: namespace, name: fanOut.childName)
    let present = attempt.object(childType, name)
    if let present, !isOwned(present, by: owner) { return false }
    var child = present ?? KubernetesObject(childType, name)
    child["spec"] = .object(fanOut.childSpec)
    // The External Secrets Operator spells the same spec in its own way. A new generation would replace generated
    // values.
    if let present, isEquivalent(child, present) { child["spec"] = present["spec"] }
    child.labels = fanOut.childLabels
    child.annotations = fanOut.childAnnotations
    child.annotations[Self.forceSync] = owner.annotations[Self.forceSync]
    for name in ObjectChange.bookkeeping { child.annotations[name] = present?.annotations[name] }
    if present == nil {
      child.metadata["ownerReferences"] = [
        [
          "apiVersion": .string(owner.apiVersion), "blockOwnerDeletion": true, "controller": true,
          "kind": .string(type.kind), "name": .string(owner.name.name), "uid": .string(owner.uid),
        ]
      ]
    }
    // The API server fills in defaults, so specs cannot be compared. The generation changes with each edit.
    let wanted = DataHash.digest(
      JSONText(
        sorting: .array([
          .object(fanOut.childSpec), .object(child.metadata["labels"]?.objectValue ?? [:]),
          .object(child.metadata["annotations"]?.objectValue ?? [:]),
        ])
      ).string)
    if let present, let known = attempt.memory.children[namespace], known.version == Self.version(present),
      known.wanted == wanted
    {
      return true
    }
    var written = child
    if let present {
      let isSame =
        child["spec"] == present["spec"] && child.labels == present.labels && child.annotations == present.annotations
      if !isSame { written = try attempt.replace(childType, child) }
    } else {
      written = try attempt.create(childType, child)
    }
    attempt.memory.children[namespace] = (Self.version(written), wanted)
    return true
  }

  private func isEquivalent(_ a: KubernetesObject, _ b: KubernetesObject) -> Bool {
    switch kind {
    case .externalSecret: (try? ExternalSecret(a)).map { $0 == (try? ExternalSecret(b)) } ?? false
    case .pushSecret: (try? PushSecret(a)).map { $0 == (try? PushSecret(b)) } ?? false
    }
  }

  private func remove(
    _ name: String, from namespace: String, _ owner: KubernetesObject, _ attempt: Attempt
  ) throws(Interruption) {
    let name = ObjectName(namespace: namespace, name: name)
    guard let present = attempt.object(childType, name), isOwned(present, by: owner), !present.isBeingDeleted else {
      return
    }
    try attempt.delete(childType, name, uid: present.uid)
    attempt.memory.children[namespace] = nil
  }

  private func isOwned(_ child: KubernetesObject, by owner: KubernetesObject) -> Bool {
    child.owners.contains { $0.text("uid") == owner.uid }
  }

  private static func version(_ child: KubernetesObject) -> String {
    CompoundKey.of([
      child.uid, String(child.generation), CompoundKey.of(map: child.labels), CompoundKey.of(map: child.annotations),
    ])
  }
}
