internal import EngineAPI
internal import Primitives

/// A key or folder of the barrier, with the namespace that it concerns.
package struct StorageKey: Sendable {
  package let complete: String
  private(set) var namespace: NamespaceID = .root
  /// The key in the store of its namespace.
  package private(set) var relative: String
  package let keyClass: StorageKeyClass

  package init(_ key: String) {
    complete = key
    relative = key
    if let id = Self.id(in: key, below: StoragePaths.namespaces) {
      namespace = id
      keyClass = .namespace
    } else if let id = Self.id(in: key, below: NamespaceID.storageFolder), key.hasPrefix(id.storagePrefix) {
      let rest = String(decoding: key.utf8.dropFirst(id.storagePrefix.utf8.count), as: UTF8.self)
      namespace = id
      relative = rest
      keyClass = rest.isEmpty ? .namespace : StorageKeyClass(rest)
    } else {
      keyClass = StorageKeyClass(key)
    }
  }

  private static func id(in key: String, below folder: String) -> NamespaceID? {
    guard key.hasPrefix(folder) else { return nil }
    let name: Substring.UTF8View = key.utf8.dropFirst(folder.utf8.count).prefix { $0 != UInt8(ascii: "/") }
    return NamespaceID(String(decoding: name, as: UTF8.self)).flatMap { $0.isRoot ? nil : $0 }
  }
}
