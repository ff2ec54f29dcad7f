internal import JSONText
package import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import ResourceDefinitions

/// What has to be done with the Secret of an ExternalSecret.
package enum SecretChange: Sendable, Equatable {
  case create(KubernetesObject)
  case replace(KubernetesObject)
  /// The Secret is already as it should be, or immutable.
  case keep
  /// `creationPolicy: None`.
  case ignore
  /// `creationPolicy: Merge` waits until somebody creates the Secret.
  case awaitCreation

  /// - Parameters:
  ///   - live: the Secret in the cluster with its whole contents.
  ///   - isForeign: labels and annotations that stay, because only another operator can have copied them.
  package static func plan(
    _ resource: ExternalSecret, _ contents: SecretContents, live: KubernetesObject?, isForeign: (String) -> Bool
  ) throws(SyncFailure) -> SecretChange {
    let target = resource.target
    if target.creationPolicy == .none { return .ignore }
    if live == nil && target.creationPolicy == .merge { return .awaitCreation }
    try KeyConversion.check(contents.data)
    var secret = live ?? KubernetesObject(.secret, ObjectName(namespace: resource.name.namespace, name: target.name))
    try setOwner(&secret, resource)
    if live != nil && secret.isImmutable { return .keep }
    try setType(&secret, contents.type, isNew: live == nil)

    let written = WrittenFields(secret, manager: SecretNames.fieldManager(of: resource.name.name))
    var labels = secret.labels.filter { isForeign($0.key) || !written.labels.contains($0.key) }
    var annotations = secret.annotations.filter { isForeign($0.key) || !written.annotations.contains($0.key) }
    labels.merge(contents.labels) { $1 }
    annotations.merge(contents.annotations) { $1 }
    labels[SecretNames.managedLabel] = "true"
    let algorithm = DataHash.Algorithm(
      of: secret.annotations[SecretNames.hashAnnotation] ?? resource.syncedHash, apiVersion: resource.apiVersion)
    let ownerHash = DataHash.ofOwner(namespace: resource.name.namespace, name: resource.name.name, algorithm)
    if target.creationPolicy == .owner {
      labels[SecretNames.ownerLabel] = ownerHash
    } else if labels[SecretNames.ownerLabel] == ownerHash {
      labels[SecretNames.ownerLabel] = nil
    }

    var data = contents.data
    if target.creationPolicy == .merge || target.creationPolicy == .createOrMerge {
      data = secret.secretData.filter { !written.data.contains($0.key) }
      data.merge(contents.data) { $1 }
    }
    annotations[SecretNames.hashAnnotation] = DataHash.ofData(data, algorithm)
    if data != secret.secretData || secret["data"] == nil { secret.secretData = data }
    secret.labels = labels
    secret.annotations = annotations
    secret.finalizers += contents.finalizers.filter { !secret.finalizers.contains($0) }
    if target.isImmutable { secret["immutable"] = true }
    guard let live else { return .create(secret) }
    return secret == live ? .keep : .replace(secret)
  }

  /// The owner of a Secret decides when it is deleted, so there can be only one.
  private static func setOwner(_ secret: inout KubernetesObject, _ resource: ExternalSecret) throws(SyncFailure) {
    let others = secret.owners.filter { $0.text("uid") != resource.uid }
    guard resource.target.creationPolicy == .owner else {
      // Without a change, the references stay exactly as they are.
      if others.count < secret.owners.count {
        secret.metadata["ownerReferences"] = others.isEmpty ? nil : .array(others.map { .object($0) })
      }
      return
    }
    if let other = others.first(where: { $0.flag("controller") }) {
      throw .ownership(secret: secret.name, kind: other.text("kind") ?? "", name: other.text("name") ?? "")
    }
    let reference: JSONObject = [
      "apiVersion": .string(resource.apiVersion), "blockOwnerDeletion": true, "controller": true,
      "kind": "ExternalSecret", "name": .string(resource.name.name), "uid": .string(resource.uid),
    ]
    if secret.owners.contains(reference) { return }
    secret.metadata["ownerReferences"] = .array((others + [reference]).map { .object($0) })
  }

  private static func setType(_ secret: inout KubernetesObject, _ type: String?, isNew: Bool) throws(SyncFailure) {
    let present = secret["type"]?.stringValue
    if let refusal = present.flatMap(ClusterCredentials.refusal) { throw SyncFailure(.writing, refusal) }
    guard !isNew, let present else {
      secret["type"] = .string(type ?? "Opaque")
      return
    }
    guard let type, type != present else { return }
    throw SyncFailure(
      .writing,
      "the Secret \(secret.name) has the type \(present), which cannot change to \(type); delete the Secret first")
  }
}

extension SyncFailure {
  fileprivate static func ownership(secret: ObjectName, kind: String, name: String) -> SyncFailure {
    SyncFailure(
      kind == "ExternalSecret" ? .owning : .adopting,
      "the Secret \(secret) belongs to \(kind) \(name); choose another target.name or creationPolicy: Merge")
  }
}
