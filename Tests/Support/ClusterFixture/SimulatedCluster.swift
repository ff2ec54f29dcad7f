package import JSONText
package import KubernetesClient
internal import Primitives

/// The objects of a cluster in memory, with the rules of the API server that controllers depend on: versions,
/// conflicts, generations, finalizers and owner references.
package final class SimulatedCluster: @unchecked Sendable {
  // Unchecked because tests use it on one thread.
  private var objects: StringMap<[ObjectName: KubernetesObject]> = [:]
  private var version = 0
  /// What watches will report, in the order of the changes.
  private var changes: [(type: ResourceType, event: WatchEvent)] = []

  package init() {}

  package func objects(_ type: ResourceType) -> [KubernetesObject] {
    (objects[type.plural] ?? [:]).values.sorted { $0.name.description < $1.name.description }
  }

  package func object(_ type: ResourceType, _ name: ObjectName) -> KubernetesObject? { objects[type.plural]?[name] }

  /// The changes since the last call.
  package func takeChanges() -> [(type: ResourceType, event: WatchEvent)] {
    defer { changes = [] }
    return changes
  }

  // MARK: Writing

  @discardableResult
  package func create(_ type: ResourceType, _ object: KubernetesObject) throws(KubernetesError) -> KubernetesObject {
    guard self.object(type, object.name) == nil else {
      throw KubernetesError(
        status: 409, reason: "AlreadyExists", "\(type.plural) \"\(object.name.name)\" already exists")
    }
    if object.isDryRun { return object }
    var new = object
    new.metadata["uid"] = .string("uid-\(version + 1)")
    // Secrets, accounts and namespaces have none.
    if object["spec"] != nil { new.metadata["generation"] = 1 }
    new["status"] = nil
    return store(type, new)
  }

  @discardableResult
  package func replace(
    _ type: ResourceType, _ object: KubernetesObject, subresource: String = ""
  ) throws(KubernetesError) -> KubernetesObject {
    guard let old = self.object(type, object.name) else { throw Self.notFound(type, object.name) }
    let isOld = !object.resourceVersion.isEmpty && object.resourceVersion != old.resourceVersion
    if isOld || (!object.uid.isEmpty && object.uid != old.uid) {
      throw KubernetesError(status: 409, reason: "Conflict", "the object has been modified")
    }
    var new = old
    if subresource == "status" {
      new["status"] = object["status"]
    } else {
      new = object
      new["status"] = old["status"]
      new.metadata["uid"] = .string(old.uid)
      new.metadata["deletionTimestamp"] = old.metadata["deletionTimestamp"]
      let generation = old.generation + (new["spec"] == old["spec"] ? 0 : 1)
      new.metadata["generation"] = generation > 0 ? .int(generation) : nil
    }
    if new.json == old.json { return old }
    if new.isBeingDeleted && new.finalizers.isEmpty {
      remove(type, new)
      return new
    }
    return store(type, new)
  }

  @discardableResult
  package func patch(
    _ type: ResourceType, _ name: ObjectName, _ changes: JSONObject, subresource: String = ""
  ) throws(KubernetesError) -> KubernetesObject {
    guard let old = object(type, name) else { throw Self.notFound(type, name) }
    return try replace(type, old.merging(changes), subresource: subresource)
  }

  package func delete(_ type: ResourceType, _ name: ObjectName, uid: String = "") throws(KubernetesError) {
    guard var object = object(type, name) else { return }
    guard uid.isEmpty || uid == object.uid else {
      throw KubernetesError(status: 409, reason: "Conflict", "the uid differs")
    }
    if object.finalizers.isEmpty { return remove(type, object) }
    object.metadata["deletionTimestamp"] = "2026-01-01T00:00:00Z"
    store(type, object)
  }

  @discardableResult
  private func store(_ type: ResourceType, _ object: KubernetesObject) -> KubernetesObject {
    version += 1
    var new = object
    new.metadata["resourceVersion"] = .string("\(version)")
    objects[type.plural, default: [:]][new.name] = new
    changes.append((type, .changed(new)))
    return new
  }

  private func remove(_ type: ResourceType, _ object: KubernetesObject) {
    version += 1
    objects[type.plural]?[object.name] = nil
    var last = object
    last.metadata["resourceVersion"] = .string("\(version)")
    changes.append((type, .deleted(last)))
    // The garbage collector.
    for secret in objects(.secret) where secret.owners.contains(where: { $0["uid"] == .string(object.uid) }) {
      remove(.secret, secret)
    }
  }

  private static func notFound(_ type: ResourceType, _ name: ObjectName) -> KubernetesError {
    KubernetesError(status: 404, reason: "NotFound", "\(type.plural) \"\(name.name)\" not found")
  }
}
