internal import JSONText
package import KubernetesClient
internal import Primitives

/// The watched objects of all types, as compact text.
///
/// A watch reports changes late. Whoever writes an object stores the result here at once, and older reports of the
/// watch are then ignored. So a reconciler never sees an object without its own last write.
package struct ObjectCache: Sendable {
  private struct Entry: Sendable {
    var uid: String
    var resourceVersion: UInt64
    var text: JSONText
  }

  /// By type, namespace and name.
  private var entries: StringMap<StringMap<StringMap<Entry>>> = [:]

  package init() {}

  package subscript(key: ObjectKey) -> KubernetesObject? {
    entries[key.type.plural]?[key.name.namespace]?[key.name.name].flatMap(Self.object)
  }

  /// All cached objects of a type, in one namespace or in all.
  package func objects(_ type: ResourceType, namespace: String? = nil) -> [KubernetesObject] {
    guard let namespaces = entries[type.plural] else { return [] }
    if let namespace { return (namespaces[namespace]?.values).map { $0.compactMap(Self.object) } ?? [] }
    return namespaces.values.flatMap { $0.values.compactMap(Self.object) }
  }

  package func names(_ type: ResourceType) -> [ObjectName] {
    (entries[type.plural] ?? [:]).flatMap { namespace in
      namespace.value.keys.map { ObjectName(namespace: namespace.key, name: $0) }
    }
  }

  /// Returns whether this is news: false for reports that are older than the cached object.
  @discardableResult
  package mutating func store(_ type: ResourceType, _ object: KubernetesObject) -> Bool {
    let version = UInt64(object.resourceVersion) ?? 0
    let name = object.name
    if let present = entries[type.plural]?[name.namespace]?[name.name], present.uid == object.uid,
      present.resourceVersion >= version
    {
      return false
    }
    var compact = object
    // The contents of Secrets never stay in memory.
    if type == .secret || type == .configMap { compact = KubernetesObject(["metadata": .object(object.metadata)]) }
    if type.group == "apps" || type.group == "batch" { compact = object.workloadSummary }
    // Written by servers and tools for themselves, and often larger than the rest.
    compact.metadata["managedFields"] = nil
    if !ObjectChange.hashesAllMetadata(type) {
      compact.annotations["kubectl.kubernetes.io/last-applied-configuration"] = nil
    }
    entries[type.plural, default: [:]][name.namespace, default: [:]][name.name] = Entry(
      uid: object.uid, resourceVersion: version, text: JSONText(compact.json))
    return true
  }

  /// Returns whether the object was there. A report about an earlier object of the same name changes nothing.
  @discardableResult
  package mutating func remove(_ type: ResourceType, _ name: ObjectName, uid: String) -> Bool {
    guard let present = entries[type.plural]?[name.namespace]?[name.name], uid.isEmpty || present.uid == uid else {
      return false
    }
    entries[type.plural]?[name.namespace]?[name.name] = nil
    if entries[type.plural]?[name.namespace]?.isEmpty == true { entries[type.plural]?[name.namespace] = nil }
    return true
  }

  private static func object(_ entry: Entry) -> KubernetesObject? {
    ((try? entry.text.parsed())?.objectValue).map { KubernetesObject($0) }
  }
}
